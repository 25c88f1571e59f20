package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Statement;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Decides when a node believes its peers that it was removed. It cannot ask the system group,
/// which no longer answers it.
///
/// One report is enough, unless the node has a replica of a table that tolerates f liars. Then it
/// takes f + 1, or a liar could retire the honest replicas.
public final class RemovalReports {
    private final NodeId self;
    private final Catalog catalog;
    private final SortedSet<NodeId> reporters = new TreeSet<>();

    public RemovalReports(NodeId self, Catalog catalog) {
        this.self = self;
        this.catalog = catalog;
    }

    /// The catalog keeps a removal that is believed.
    public void received(NodeId from, NodeEntry removed) {
        if (!removed.id().equals(self)) return;
        reporters.add(from);
        if (reporters.size() < neededReports()) return;
        Bytes row = NodeEntryCodec.INSTANCE.encode(removed);
        catalog.update(CatalogKeys.removedNode(self), Optional.of(row), catalog.version());
    }

    private int neededReports() {
        return catalog.shardsOn(self).values().stream()
                .filter(shard -> catalog.has(shard, Trait.BYZANTINE))
                .mapToInt(shard -> Statement.quorum(shard.configuration().voters().size()))
                .max()
                .orElse(1);
    }
}
