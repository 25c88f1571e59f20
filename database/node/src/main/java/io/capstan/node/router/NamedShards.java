package io.capstan.node.router;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import java.util.List;

/// What becomes of a request that names a shard which has since been split or merged.
final class NamedShards {
    private NamedShards() {}

    /// Whether the shard that took over in a merge answers in place of the named one. It has the
    /// outcomes and unfinished commits of both. Rows are not sent on: whoever divided them must do
    /// that again, or two requests for two shards would look like one that was repeated.
    static boolean followsMerges(NodeOperation operation) {
        return switch (operation) {
            case TransactionCommand.Prepare _,
                    TransactionCommand.Stage _,
                    TransactionCommand.Commit _,
                    TransactionQuery.Read _ ->
                    false;
            case TransactionCommand _, TransactionQuery _ -> true;
            case Command _, Query _, CommitRequest _, AdminOperation _, ServiceCall _ -> false;
        };
    }

    /// Whether the shard still has the rows that the operation names.
    static boolean holdsRowsOf(ShardDescriptor shard, NodeOperation operation) {
        if (BoundsVersion.of(shard) == 0) return true;
        return switch (operation) {
            case TransactionCommand step -> holds(shard, step.keys(), step.rows().pageReads());
            case Command command -> holds(shard, command.keys(), List.of());
            case Query.Get get -> holds(shard, get.keys(), List.of());
            case TransactionQuery.Read read -> holds(shard, read.target());
            case Query _, CommitRequest _, AdminOperation _, ServiceCall _ -> true;
        };
    }

    private static boolean holds(ShardDescriptor shard, RowsToRead target) {
        return switch (target) {
            case RowsToRead.Keys keys -> holds(shard, keys.keys(), List.of());
            case RowsToRead.Page page -> shard.range().contains(page.start());
            case RowsToRead.Part part -> part.beginsIn(shard.range());
            case RowsToRead.Recheck recheck ->
                    holds(
                            shard,
                            recheck.keys().stream().map(KeyRead::key).toList(),
                            recheck.pages());
        };
    }

    private static boolean holds(ShardDescriptor shard, List<Bytes> keys, List<PageRead> pages) {
        for (Bytes key : keys)
            if (!shard.range().contains(shard.partitioning().routingKey(key))) return false;
        for (PageRead page : pages) if (!page.liesIn(shard.range())) return false;
        return true;
    }

    static Refusal moved(ShardId shard) {
        return new Refusal(
                ErrorCode.SHARD_MOVED,
                "shard "
                        + shard
                        + " was split or merged; retry, and the request will be routed again");
    }
}
