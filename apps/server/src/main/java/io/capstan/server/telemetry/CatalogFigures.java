package io.capstan.server.telemetry;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;

/// What waits for an operator, by this node's copy of the catalog.
record CatalogFigures(long jobsNeedingDecision, long stalledJobs, long tablesNotAsDeclared) {
    static final CatalogFigures NONE = new CatalogFigures(0, 0, 0);

    static CatalogFigures of(Catalog catalog) {
        Localities localities = Localities.in(catalog.rows());
        return new CatalogFigures(
                Jobs.unfinished(catalog).stream().filter(Job::needsDecision).count(),
                Standstills.in(catalog.rows()).rows().size(),
                catalog.tables().stream()
                        .map(TableEntry::id)
                        .filter(table ->
                                DeclaredReplicas.in(catalog.rows(), table)
                                        .flatMap(declared ->
                                                declared.difference(
                                                        catalog.shardsOf(table).values(),
                                                        localities))
                                        .isPresent())
                        .count());
    }
}
