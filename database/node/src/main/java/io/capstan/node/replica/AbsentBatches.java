package io.capstan.node.replica;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// Tells whether a logged batch of SQL may be out of reach. Its record can be in any shard of its
/// database, and its replay would bring back a row whose deletion is forgotten.
public record AbsentBatches(NodeId self, Catalog catalog, Function<NodeId, Duration> aliveFor) {
    /// The time that a node gets after its return for its records to be replayed.
    private static final Duration REPLAY_TIME = Duration.ofMinutes(1);

    private static final String SQL_PREFIX = "sql.";

    public boolean mayConcern(TableId id) {
        TableEntry table = catalog.table(id).orElse(null);
        if (table == null
                || !table.name().startsWith(SQL_PREFIX)
                || !catalog.protocol(table).keepsPrefixes()) return false;
        List<NodeId> away =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(node ->
                                !node.equals(self)
                                        && aliveFor.apply(node).compareTo(REPLAY_TIME) < 0)
                        .toList();
        String database = table.name().substring(0, table.name().lastIndexOf('.') + 1);
        return away.stream()
                .flatMap(node -> catalog.shardsOn(node).values().stream())
                .flatMap(shard -> catalog.table(shard.table()).stream())
                .anyMatch(other -> (other.name() + ".").startsWith(database));
    }
}
