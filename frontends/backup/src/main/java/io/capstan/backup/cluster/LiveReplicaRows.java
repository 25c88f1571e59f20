package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Reads a table whose writes may be on a single replica, for a backup. It asks all replicas. Once
/// that fails, it reads shard by shard from as many as answer, and notes the others.
final class LiveReplicaRows {
    private final CapstanClient client;
    private final Table table;
    private final Consistency level;
    private final Set<NodeId> silent;
    private final SortedSet<NodeId> unread = new TreeSet<>();

    /// The remaining shards, from the first failure on.
    private final ArrayDeque<ShardDescriptor> shards = new ArrayDeque<>();

    private Bytes positionInShard = Bytes.EMPTY;

    private int mostMissing;

    /// `silent`: the nodes without which a read has failed. All tables share it, so that a backup
    /// waits for each node once.
    LiveReplicaRows(CapstanClient client, Table table, Set<NodeId> silent) {
        this.silent = silent;
        this.client = client;
        this.table = table;
        level = table.policy().floor().orElse(Consistency.EVENTUAL);
    }

    static boolean suit(TablePolicy policy) {
        return policy.has(Trait.REQUEST_QUORUMS) && !policy.has(Trait.LINEARIZABLE);
    }

    RowCursor read(KeyRange range) {
        return new TableCursor(table.name(), table.policy(), range, this::page)
                .withExclusivePages();
    }

    private CapstanClient.Page page(Bytes after) {
        if (shards.isEmpty()) {
            try {
                if (silent.isEmpty())
                    return table.withReplicas(ReplicaCount.ALL)
                            .page(
                                    Bytes.EMPTY,
                                    Bytes.EMPTY,
                                    TableCursor.PAGE_ROWS,
                                    after,
                                    ReadOptions.at(level));
            } catch (CapstanException e) {
                if (!BlockingRequests.isTemporary(e)) throw e;
            }
            findShardsFrom(after);
        }
        Result.Rows found = pageOf(shards.element());
        positionInShard = found.continuation();
        if (!positionInShard.isEmpty())
            return new CapstanClient.Page(found.rows(), positionInShard);

        return new CapstanClient.Page(found.rows(), shards.remove().range().until());
    }

    private void findShardsFrom(Bytes after) {
        client.shards().stream()
                .filter(shard -> shard.table().equals(table.id()))
                .sorted(Comparator.comparing(shard -> shard.range().from()))
                .dropWhile(shard -> !shard.range().contains(after))
                .forEach(shards::add);
        if (shards.isEmpty())
            throw CapstanException.refused(
                    ErrorCode.UNKNOWN_TABLE, "table " + table.name() + " was dropped");
        positionInShard = after;
    }

    private Result.Rows pageOf(ShardDescriptor shard) {
        List<NodeId> holders = shard.holders().stream().map(Member::node).toList();
        int most = table.policy().replicas() - 1;
        int known = Math.clamp(holders.stream().filter(silent::contains).count(), 0, most);
        for (int missing = known; ; missing++) {
            try {
                Outcome.Done done = ask(shard, missing);
                List<NodeId> others =
                        holders.stream()
                                .filter(node -> !done.evidence().answered().contains(node))
                                .toList();
                if (missing > 0) unread.addAll(others);
                if (missing > known) silent.addAll(others);
                mostMissing = Math.max(mostMissing, missing);
                return (Result.Rows) done.result();
            } catch (CapstanException e) {
                if (missing == most || !BlockingRequests.isTemporary(e)) throw e;
            }
        }
    }

    private Outcome.Done ask(ShardDescriptor shard, int missing) {
        ReplicaCount count =
                missing == 0
                        ? ReplicaCount.ALL
                        : ReplicaCount.exactly(table.policy().replicas() - missing);
        return BlockingRequests.awaitDone(
                client.send(
                        shard,
                        level,
                        count,
                        new Query.Scan(
                                Bytes.EMPTY, Bytes.EMPTY, TableCursor.PAGE_ROWS, positionInShard)));
    }

    /// Which acknowledged writes the rows so far may lack.
    Optional<String> gap() {
        if (mostMissing == 0) return Optional.empty();
        TablePolicy policy = table.policy();
        Map<NodeId, String> names = new TreeMap<>();
        client.nodes().forEach(node -> names.put(node.id(), node.name()));
        return Optional.of(
                table.name()
                        + " was read from "
                        + (policy.replicas() - mostMissing)
                        + " of "
                        + policy.replicas()
                        + " replicas, and may lack writes that only "
                        + unread.stream()
                                .map(node -> names.getOrDefault(node, "a removed node"))
                                .sorted()
                                .collect(Collectors.joining(" or "))
                        + (policy.quorum().filter(QuorumPolicy::sloppy).isPresent()
                                ? " or a spare held"
                                : " held")
                        + (mostMissing < new QuorumSizes(policy).guaranteedHolders()
                                ? "; it has all that reached its write_quorum"
                                : ""));
    }
}
