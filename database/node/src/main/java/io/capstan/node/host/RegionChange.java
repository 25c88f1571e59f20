package io.capstan.node.host;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.node.catalog.Catalog;
import java.util.Optional;

/// A node that starts in another region changes what a `local_majority` is, in both regions,
/// without any handover of rows.
record RegionChange(Catalog catalog, NodeId self, Locality next) {
    /// Why the node must not start unless its operator says so; empty if no table relies on its
    /// region.
    Optional<String> refusal() {
        String former = Localities.in(catalog.rows()).of(self).region();
        if (former.equals(next.region())) return Optional.empty();
        return catalog.shardsOn(self).values().stream()
                .filter(shard -> shard.holdsRowsOn(self) && shard.holders().size() > 1)
                .flatMap(shard -> catalog.table(shard.table()).stream())
                .filter(table ->
                        new QuorumSizes(table.policy()).hasLocalQuorum()
                                || (!former.isEmpty()
                                        && catalog.protocol(table).has(Trait.REQUEST_QUORUMS)))
                .findFirst()
                .map(table ->
                        "this node had "
                                + (former.isEmpty() ? "no region" : "region=" + former)
                                + ", and has a replica of table "
                                + table.name()
                                + ". In another region, reads at local_majority could miss acknowledged writes. Start it with its former locality and drain it first, or start once with --trust-data to accept that until the replicas are equal");
    }
}
