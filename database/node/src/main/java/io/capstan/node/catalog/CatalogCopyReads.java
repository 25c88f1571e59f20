package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Answers reads of the system table at `eventual` from this node's [Catalog] while no voter of the
/// system group is alive, or while the node's own replica has applied less than the catalog has, as
/// after a crash. Otherwise a client could not find a table whose last replica is here. The rows
/// have no versions.
///
/// A [TableFence] is always read here: its reader must know every step that this node has
/// confirmed.
public record CatalogCopyReads(
        Catalog catalog, Predicate<NodeId> alive, BooleanSupplier isReplicaBehind) {

    /// Empty if the request must go to a replica.
    public Optional<NodeOutcome> answer(Request request) {
        if (!request.table().equals(TableId.SYSTEM)
                || !(request.level() instanceof Consistency.Eventual)
                || !(readsFences(request) || standsInForReplicas())) return Optional.empty();
        if (request.operation() instanceof Query.Get get) return done(get(get));
        if (request.operation() instanceof Query.Scan scan) return done(scan(scan));
        return Optional.empty();
    }

    private boolean standsInForReplicas() {
        return catalog.version() > 0
                && (isReplicaBehind.getAsBoolean()
                        || !hasLiveVoter(catalog.shard(ShardId.SYSTEM).orElseThrow()));
    }

    private static boolean readsFences(Request request) {
        return request.operation() instanceof Query.Scan scan
                && scan.from().startsWith(TableFence.PREFIX);
    }

    private boolean hasLiveVoter(ShardDescriptor group) {
        return group.members().stream()
                .anyMatch(member ->
                        group.configuration().isVoter(member.replica())
                                && alive.test(member.node()));
    }

    private Result get(Query.Get get) {
        return new Result.Rows(
                get.keys().stream().filter(catalog.rows()::containsKey).map(this::row).toList(),
                Bytes.EMPTY);
    }

    private Result scan(Query.Scan scan) {
        int limit = Math.clamp(scan.limit(), 1, Query.MAX_ROWS);
        List<Row> rows =
                catalog.rows().tailMap(scan.from()).keySet().stream()
                        .dropWhile(key -> key.compareTo(scan.after()) <= 0)
                        .takeWhile(key -> scan.until().isEmpty() || key.compareTo(scan.until()) < 0)
                        .limit(limit)
                        .map(this::row)
                        .toList();
        return new Result.Rows(rows, rows.size() == limit ? rows.getLast().key() : Bytes.EMPTY);
    }

    private Row row(Bytes key) {
        return new Row(key, catalog.row(key).orElseThrow(), HybridTime.ZERO);
    }

    private Optional<NodeOutcome> done(Result rows) {
        ReadPosition position = ReadPosition.atIndex(catalog.version(), HybridTime.ZERO);
        return Optional.of(new Outcome.Done(rows, ShardId.SYSTEM, position, HybridTime.ZERO));
    }
}
