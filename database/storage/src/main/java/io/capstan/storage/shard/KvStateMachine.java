package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.protocol.RowView;
import io.capstan.kernel.protocol.RowVisitor;
import io.capstan.kernel.protocol.RowWrites;
import io.capstan.kernel.protocol.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The key-value state machine: commands change rows, either all or none, depending on their
/// conditions, and queries read them.
///
/// An answer is limited by [Query#MAX_ROWS], [Query#MAX_BYTES] and, for scans, by [#MAX_VISITED]
/// examined rows. Then `more` tells where to continue: for a scan the last routing key examined,
/// for a get the first key not answered.
public final class KvStateMachine implements StateMachine {
    /// The most rows that a scan examines, whether they match or not; then it returns what it has
    /// found.
    static final int MAX_VISITED = 16_384;

    private final Partitioning partitioning;
    private final KeyRange bounds;

    /// `bounds`: the routing keys of the shard. A scan reads only what lies within them.
    public KvStateMachine(Partitioning partitioning, KeyRange bounds) {
        this.partitioning = partitioning;
        this.bounds = bounds;
    }

    @Override
    public Result apply(HybridTime stamp, Command command, RowView state, RowWrites out) {
        return switch (command) {
            case Command.ConditionalWrite operation -> {
                for (Condition condition : operation.conditions()) {
                    Optional<Row> actual = state.get(condition.key());
                    if (!condition.holds(actual))
                        yield new Result.ConditionFailed(
                                condition.key(), actual.map(List::of).orElse(List.of()));
                }
                yield write(operation.mutations(), out);
            }
            case Command.EvaluatedWrite effects -> write(effects.mutations(), out);
            case Command.Merge _, Command.Program _, TransactionCommand _ ->
                    throw Invariant.violation("%s is not a plain write", command.tag().id());
        };
    }

    static Result write(List<Mutation> mutations, RowWrites out) {
        if (mutations instanceof PackedPuts packed) {
            out.putAll(packed);
            return Result.WRITTEN;
        }
        for (Mutation mutation : mutations)
            switch (mutation) {
                case Mutation.Put put -> out.put(put.key(), put.value(), put.expiry());
                case Mutation.Delete delete -> out.delete(delete.key());
            }
        return Result.WRITTEN;
    }

    @Override
    public Result read(Query query, RowView state) {
        return switch (query) {
            case Query.Get get -> get(get, state);
            case Query.Scan scan -> scan(scan, state);
            case Query.Digest digest -> new RowDigest(partitioning, digest).of(state);
            case Query.Program _, Query.Slice _, TransactionQuery _, FeedPoll _ ->
                    throw Invariant.violation("%s is not a plain read", query);
        };
    }

    private static Result get(Query.Get get, RowView state) {
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        for (Bytes key : get.keys()) {
            if (rows.size() == Query.MAX_ROWS || bytes >= Query.MAX_BYTES)
                return new Result.Rows(rows, key);
            Optional<Row> row = state.get(key);
            if (row.isEmpty()) continue;
            rows.add(row.get());
            bytes += weight(row.get());
        }
        return new Result.Rows(rows, Bytes.EMPTY);
    }

    private Result scan(Query.Scan scan, RowView state) {
        ScanPage collected = new ScanPage(scan);
        Bytes after = scan.after();
        if (partitioning == Partitioning.RANGE && scan.from().compareTo(after) > 0) {
            // Rows are ordered by key, so start at the first one requested.
            after = scan.from();
            Optional<Row> first = bounds.contains(after) ? state.get(after) : Optional.empty();
            if (first.isPresent() && !collected.row(first.get())) return collected.result();
        }
        state.scan(after, collected);
        return collected.result();
    }

    /// Collects the rows of a scan up to its limits.
    private final class ScanPage implements RowVisitor {
        private final Query.Scan scan;
        private final int limit;
        private final List<Row> rows = new ArrayList<>();
        private long bytes;
        private int visited;
        private Bytes more = Bytes.EMPTY;
        private Bytes last = Bytes.EMPTY;

        ScanPage(Query.Scan scan) {
            this.scan = scan;
            limit = Math.max(1, Math.min(scan.limit(), Query.MAX_ROWS));
        }

        @Override
        public boolean row(Row row) {
            if (isFull() || isPastTheEnd(row.key())) return false;
            visited++;
            last = row.key();
            if (row.key().compareTo(scan.from()) < 0 || isAfterUntil(row.key())) return true;
            rows.add(row);
            bytes += weight(row);
            return true;
        }

        @Override
        public boolean deletedRow(Bytes routingKey) {
            Bytes key = partitioning.key(routingKey);
            if (isFull() || isPastTheEnd(key)) return false;
            visited++;
            last = key;
            return true;
        }

        private boolean isFull() {
            boolean full =
                    rows.size() >= limit || bytes >= Query.MAX_BYTES || visited >= MAX_VISITED;
            if (full) more = partitioning.routingKey(last);
            return full;
        }

        private boolean isAfterUntil(Bytes key) {
            return !scan.until().isEmpty() && key.compareTo(scan.until()) >= 0;
        }

        private boolean isPastTheEnd(Bytes key) {
            return partitioning == Partitioning.RANGE && isAfterUntil(key);
        }

        Result result() {
            return new Result.Rows(rows, more);
        }
    }

    private static int weight(Row row) {
        return row.key().length() + row.value().length();
    }
}
