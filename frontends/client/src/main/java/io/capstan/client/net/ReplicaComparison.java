package io.capstan.client.net;

import io.capstan.client.ReplicaComparator;
import io.capstan.client.ReplicaComparator.PageResult;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// Compares the rows that all replicas of a shard, including learners, hold at the present time.
public final class ReplicaComparison {
    private final CapstanClient client;
    private final ShardDescriptor shard;
    private final Function<NodeId, String> names;
    private final HybridTime at;

    private ReplicaComparison(
            CapstanClient client, ShardDescriptor shard, Function<NodeId, String> names) {
        this.client = client;
        this.shard = shard;
        this.names = names;
        this.at = client.clusterTime();
    }

    /// `names`: the names of the nodes in the result.
    public static ReplicaComparator.ComparisonResult compare(
            CapstanClient client, ShardDescriptor shard, Function<NodeId, String> names) {
        return ReplicaComparator.compare(new ReplicaComparison(client, shard, names)::page);
    }

    /// Asks all replicas at once, then waits for each.
    private Map<String, PageResult> page(Bytes after, int limit) {
        Map<String, CompletionStage<PageResult>> asked = new LinkedHashMap<>();
        for (Member member : shard.holders())
            asked.put(
                    names.apply(member.node()),
                    client.digest(shard, member.replica(), at, after, limit)
                            .<PageResult>thenApply(PageResult.Available::new)
                            .exceptionally(ReplicaComparison::unavailable));
        Map<String, PageResult> said = new LinkedHashMap<>();
        asked.forEach((node, stage) -> said.put(node, stage.toCompletableFuture().join()));
        return said;
    }

    private static PageResult unavailable(Throwable failure) {
        Throwable cause = failure instanceof CompletionException e ? e.getCause() : failure;
        if (cause instanceof CapstanException known)
            return new PageResult.Unavailable(String.valueOf(known.getMessage()));
        throw failure instanceof CompletionException e ? e : new CompletionException(failure);
    }
}
