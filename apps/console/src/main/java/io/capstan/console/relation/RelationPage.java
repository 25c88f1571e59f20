package io.capstan.console.relation;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanException;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.cluster.ClusterSampler;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.console.table.TableGuarantees;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.sql.cell.MergeCard;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What SQL cannot tell about a table or view. The browser asks SQL for the rest of its page.
///
/// `storage` is empty for a view, and for a partitioned table unless one key-value table has all
/// its partitions.
public record RelationPage(
        Relation relation, Optional<Storage> storage, List<NamedGrant> grantsByName) {
    /// A table that was just created must be found, and any other also in a partition.
    private static final ReadOptions NEWEST_AT_HAND =
            ReadOptions.at(Consistency.LINEARIZABLE)
                    .orElse(Consistency.EVENTUAL)
                    .withDeadline(Duration.ofSeconds(3));

    /// Names the relation, without quotes.
    public record Request(String database, String schema, String name) {}

    /// The key-value table with the rows. `isShared`: other tables can have their rows in the same
    /// shards. `measuresIndexes`: an index has a size of its own. `hiddenIndexes` count towards the
    /// size, although SQL does not list them.
    public record Storage(
            String name,
            String card,
            boolean isShared,
            boolean measuresIndexes,
            int hiddenIndexes) {}

    /// A grant of `capstan grant` that covers the relation. `tables` is its pattern.
    public record NamedGrant(String role, String privilege, String tables) {}

    /// `roles`: those whose grants the viewer may know.
    public static RelationPage of(
            Catalogs catalogs, ClusterSampler sampler, List<Role> roles, Request request) {
        Catalogs.Entry entry = find(catalogs, request).orElseThrow(() -> missing(request));
        return new RelationPage(
                entry.relation(),
                entry.definition() instanceof TableDefinition table
                        ? storageOf(table, entry.catalog(), sampler)
                        : Optional.empty(),
                grantsOn(
                        Grant.sqlName(request.database(), request.schema(), request.name()),
                        roles));
    }

    private static Optional<Catalogs.Entry> find(Catalogs catalogs, Request request) {
        if (!KeyspaceNames.isValidDatabaseName(request.database())) return Optional.empty();
        try {
            return catalogs.read(request.database(), NEWEST_AT_HAND)
                    .flatMap(entries ->
                            entries.filter(entry ->
                                            entry.relation().schema().equals(request.schema())
                                                    && entry.relation()
                                                            .name()
                                                            .equals(request.name()))
                                    .findFirst());
        } catch (CapstanException failure) {
            if (failure.is(ErrorCode.UNKNOWN_TABLE)) return Optional.empty();
            throw RequestRefusedException.silent(
                    "this node cannot read the database %s: %s"
                            .formatted(request.database(), failure.getMessage()));
        }
    }

    /// The same for a table that is hidden from the viewer, so that guessing reveals no name.
    private static RequestRefusedException missing(Request request) {
        return RequestRefusedException.notFound(
                "there is no table or view %s.%s.%s on which you have a privilege"
                        .formatted(request.database(), request.schema(), request.name()));
    }

    private static String cardOf(ClusterSampler sampler, String storage) {
        ClusterSample sample = sampler.current();
        boolean isKnown = sample.tables().stream().anyMatch(table -> table.name().equals(storage));
        return TableGuarantees.of(
                        isKnown ? sample : sampler.refreshWithCatalog(),
                        new TableGuarantees.Request(storage))
                .card();
    }

    private static Optional<Storage> storageOf(
            TableDefinition table, SqlCatalog catalog, ClusterSampler sampler) {
        List<TableDefinition> holders =
                table.isPartitioned() ? catalog.withDescendants(table) : List.of(table);
        List<Keyspace> keyspaces =
                holders.stream()
                        .filter(each -> !each.isPartitioned())
                        .map(each -> each.storage().keyspace())
                        .distinct()
                        .toList();
        if (keyspaces.size() != 1) return Optional.empty();
        String name = keyspaces.getFirst().name();
        return Optional.of(
                new Storage(
                        name,
                        cardOf(sampler, name) + MergeCard.linesOf(table, catalog),
                        KeyspaceNames.isShared(name),
                        keyspaces.getFirst().ordered() && !KeyspaceNames.isDirectory(name),
                        table.allIndexes().size() - table.indexes().size()));
    }

    private static List<NamedGrant> grantsOn(String path, List<Role> roles) {
        List<NamedGrant> grants = new ArrayList<>();
        for (Role role : roles)
            for (Grant grant : role.grants())
                if (grant.includes(Grant.on(grant.privilege(), path)))
                    grants.add(
                            new NamedGrant(role.name(), grant.privilege().word(), grant.tables()));
        return grants;
    }
}
