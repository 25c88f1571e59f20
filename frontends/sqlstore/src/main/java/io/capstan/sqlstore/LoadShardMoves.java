package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Moves the shard that a load will fill next to the nodes with the fewest shards of its storage.
/// The balancer would wait until the shard is full, since only then does a move even out the bytes.
///
/// A replica stays in its zone, and the cluster refuses a node that is dead, full or outside the
/// table's placement. Each node is tried once.
record LoadShardMoves(CapstanClient client, TableId table, KeyRange storage) {
    /// The load goes on after this time, beside a move that has not ended.
    private static final Duration MAX_WAIT = Duration.ofSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// For the shard that begins at this key.
    void run(Bytes start, WaitLimit limit) {
        long untilNanos = client.runtime().monotonicNanos() + MAX_WAIT.toNanos();
        Set<NodeId> tried = new TreeSet<>();
        while (client.runtime().monotonicNanos() - untilNanos < 0) {
            limit.check();
            ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
            List<ShardDescriptor> shards = shardsOfStorage(catalog);
            ShardDescriptor shard =
                    shards.stream()
                            .filter(each -> each.range().from().equals(start))
                            .findFirst()
                            .orElse(null);
            if (shard == null) return;
            if (ClusterJobs.all(catalog).stream()
                    .noneMatch(job -> !job.hasEnded() && job.shards().contains(shard.shard()))) {
                Optional<AdminOperation.MoveReplica> move = nextMove(catalog, shards, shard, tried);
                if (move.isEmpty()) return;
                tried.add(move.get().to());
                start(move.get());
            }
            client.runtime().sleep(POLL_INTERVAL);
        }
    }

    private List<ShardDescriptor> shardsOfStorage(ClusterCatalog catalog) {
        return catalog.shards().stream()
                .filter(shard -> shard.table().equals(table))
                .filter(shard ->
                        shard.range().contains(storage.from())
                                || storage.contains(shard.range().from()))
                .toList();
    }

    /// Among equal nodes, the one with the fewest replicas of all tables gets the shard.
    private static Optional<AdminOperation.MoveReplica> nextMove(
            ClusterCatalog catalog,
            List<ShardDescriptor> shards,
            ShardDescriptor shard,
            Set<NodeId> tried) {
        Localities localities = ClusterPlacements.localities(catalog);
        List<ShardDescriptor> all = catalog.shards();
        Comparator<NodeId> emptiestFirst =
                Comparator.comparingLong((NodeId node) -> countOn(node, shards))
                        .thenComparingLong(node -> countOn(node, all));
        List<NodeId> sources =
                shard.holders().stream()
                        .map(Member::node)
                        .sorted(emptiestFirst.reversed())
                        .toList();
        List<NodeId> targets =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(node -> !tried.contains(node) && shard.replicaOn(node).isEmpty())
                        .sorted(emptiestFirst)
                        .toList();
        for (NodeId to : targets)
            for (NodeId from : sources)
                if (localities.of(from).equals(localities.of(to))
                        && countOn(from, shards) > countOn(to, shards) + 1)
                    return Optional.of(new AdminOperation.MoveReplica(shard.shard(), from, to));
        return Optional.empty();
    }

    private static long countOn(NodeId node, List<ShardDescriptor> shards) {
        return shards.stream().filter(shard -> shard.holdsRowsOn(node)).count();
    }

    private void start(AdminOperation.MoveReplica move) {
        try {
            var _ = new ClusterJobs(client).start(move);
        } catch (CapstanException _) {
            // The load is right wherever the shard lies.
        }
    }
}
