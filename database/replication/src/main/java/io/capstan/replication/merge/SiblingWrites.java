package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Horizon;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Debit;
import io.capstan.kernel.cell.RowWeight;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes to rows that keep concurrent values, or merge them ([CrdtWrites]). The coordinator first
/// reads its own copy of the rows, and then sends the complete rows that result from the write.
///
/// Invariant: a replica that has a version also has every earlier version that the same coordinator
/// wrote to the row in the same epoch, or what replaced it. A context names only the last event of
/// each writer, and may therefore cover only what its reader has seen. If the new version were sent
/// alone, a replica that missed the previous one would issue contexts that cover it, and the next
/// write would lose it.
///
/// Preguiça et al., "Dotted Version Vectors" (2010), section 5: *update* and *sync* work on whole
/// sets of siblings.
public final class SiblingWrites {
    /// Continues a write once its rows have been read.
    public interface PreparedWriteHandler {
        void write(Request request, Command.ConditionalWrite operation, RowBuilder rows);
    }

    /// Builds the new rows once the write has a number.
    public interface RowBuilder {
        List<VersionedRow> build(MutationHeader name);
    }

    /// A write whose rows are being read.
    private static final class RowLookup {
        final Request request;
        final Command.ConditionalWrite operation;

        /// For each key the last change; earlier ones for the same key do not count.
        final Map<Bytes, Mutation> changes = new LinkedHashMap<>();

        final Map<Bytes, VersionedRow> found = new TreeMap<>();

        /// For a [late][CellWrite#isLate] write, the heads of its partitions.
        List<Bytes> heads = List.of();

        /// The operation as decoded, in a table of cells.
        @Nullable CellWrite cells;

        /// The size of what it writes and of the rows that were read.
        long bytes;

        /// What was known before the rows were read.
        final Horizon horizon;

        final long appliedBefore;

        RowLookup(
                Request request,
                Command.ConditionalWrite operation,
                Horizon horizon,
                long appliedBefore) {
            this.appliedBefore = appliedBefore;
            this.horizon = horizon;
            this.request = request;
            this.operation = operation;
            for (Mutation each : operation.mutations()) changes.put(each.key(), each);
            for (Mutation each : changes.values())
                if (each instanceof Mutation.Put put) bytes += put.value().length();
        }

        List<Bytes> keys() {
            return heads.isEmpty()
                    ? List.copyOf(changes.keySet())
                    : Stream.concat(changes.keySet().stream(), heads.stream()).distinct().toList();
        }

        void found(VersionedRow row) {
            found.put(row.key(), row);
            bytes += row.weight();
        }

        /// A single row can always be written: otherwise nobody could merge its values.
        boolean isTooLarge() {
            return changes.size() > 1 && bytes > Command.Merge.MAX_BYTES;
        }
    }

    /// The newest row that this coordinator has written, in a log entry that may not be applied
    /// yet.
    private record UnappliedRow(VersionedRow row, long index) {}

    private final ReplicaState<?> state;
    private final LocalLog log;
    private final SiblingReplacement replacement;
    private final CrdtWrites crdts;
    private final CellDecisions cells;
    private final Map<Long, RowLookup> lookups = new LinkedHashMap<>();
    private final Map<Bytes, UnappliedRow> unappliedRows = new TreeMap<>();
    private final UnappliedCells unappliedCells = new UnappliedCells();

    public SiblingWrites(ReplicaState<?> state, LocalLog log, ReplicaProgress progress) {
        crdts = new CrdtWrites(state, log, progress);
        cells = new CellDecisions(state, log);
        this.state = state;
        this.log = log;
        replacement = new SiblingReplacement(state, log);
    }

    /// The number of writes whose rows are being read.
    public int pending() {
        return lookups.size();
    }

    /// The most values that a write has left in one row since the start.
    public int maxValues() {
        return replacement.maxValues();
    }

    /// Most writes of cells need no rows, and are `ready` at once.
    public void writeCells(
            Request request, Command.ConditionalWrite operation, PreparedWriteHandler ready) {
        CellWrite write;
        try {
            write = CellWrite.of(operation);
        } catch (MalformedDataException invalid) {
            state.refuse(
                    request.id(),
                    ErrorCode.MALFORMED,
                    "a table with conflict=cells takes only puts of cells ("
                            + invalid.getMessage()
                            + "); write it through its gateway or SQL");
            return;
        }
        boolean isLate = write.isLate(state.now.hybrid().millis());
        if (!isLate && !write.needsRows()) {
            ready.write(request, operation, write::toRows);
            return;
        }
        RowLookup each = new RowLookup(request, operation, crdts.horizon(), log.applied());
        each.cells = write;
        if (isLate) each.heads = write.rows().keySet().stream().map(CellKeys::headOf).toList();
        if (write.hasIncrements() || Debit.in(operation) != null) fetch(each, each.keys());
        else readWeights(each);
    }

    private void readWeights(RowLookup each) {
        lookups.put(state.out.fetch(new FetchRequest.RowWeights(each.keys(), log.durable())), each);
    }

    /// Only a row near its limit has to be read, and for a late write one with deletions.
    private void weighed(RowLookup each, List<RowWeight> stored, PreparedWriteHandler ready) {
        Map<Bytes, RowWeight> weights = new LinkedHashMap<>();
        for (Bytes key : each.changes.keySet())
            weights.put(key, stored.get(weights.size()).plus(unappliedCells.weightOf(key)));
        if (each.isTooLarge()) refuse(each);
        else if ((each.heads.isEmpty() || stored.stream().noneMatch(RowWeight::hasDeletions))
                && cells.surelyFits(
                        Objects.requireNonNull(each.cells),
                        key -> Objects.requireNonNull(weights.get(key))))
            decideCells(each, _ -> null, ready);
        else fetch(each, each.keys());
    }

    public void readRows(Request request, Command.ConditionalWrite operation) {
        RowLookup each = new RowLookup(request, operation, crdts.horizon(), log.applied());
        fetch(each, each.keys());
    }

    private void fetch(RowLookup each, List<Bytes> keys) {
        Query rows = new Query.Get(keys);
        lookups.put(state.out.fetch(new FetchRequest.Rows(rows, log.durable())), each);
    }

    /// Whether the ticket was ours; `ready` continues the write.
    public boolean fetched(long ticket, FetchResult answer, PreparedWriteHandler ready) {
        RowLookup each = lookups.remove(ticket);
        if (each == null) return crdts.check.fetched(ticket, answer, this::readRows);
        if (answer instanceof FetchResult.RowWeights(List<RowWeight> stored))
            weighed(each, stored, ready);
        if (!(answer instanceof FetchResult.Rows found)) return true;
        found.rows().forEach(each::found);
        List<Bytes> keys = each.keys();
        if (each.isTooLarge()) refuse(each);
        else if (!found.continuation().isEmpty())
            fetch(each, keys.subList(keys.indexOf(found.continuation()), keys.size()));
        else if (state.policy.conflict() == ConflictRule.CRDT) decideUpdates(each, ready);
        else if (state.policy.conflict() == ConflictRule.CELLS)
            decideCells(each, key -> unappliedCells.mergedWith(key, each.found.get(key)), ready);
        else decide(each, ready);
        return true;
    }

    private void refuse(RowLookup each) {
        state.refuse(
                each.request.id(),
                ErrorCode.VALUE_TOO_LARGE,
                "the write carries all concurrent values of its "
                        + each.changes.size()
                        + " rows, which are more than "
                        + Command.Merge.MAX_BYTES
                        + " bytes; write fewer rows in one request");
    }

    private void decideUpdates(RowLookup each, PreparedWriteHandler ready) {
        crdts.decide(each.request, each.operation, each.horizon, key -> newest(each, key))
                .ifPresent(rows ->
                        ready.write(
                                each.request,
                                each.operation,
                                name -> rows.build(name).stream().map(this::unapplied).toList()));
    }

    private void decideCells(
            RowLookup each,
            Function<Bytes, @Nullable VersionedRow> rowOf,
            PreparedWriteHandler ready) {
        cells.decide(each.request, each.operation, Objects.requireNonNull(each.cells), rowOf)
                .ifPresent(write ->
                        ready.write(
                                each.request,
                                each.operation,
                                name -> unappliedCells.add(write.toRows(name), log.last() + 1)));
    }

    private VersionedRow unapplied(VersionedRow row) {
        unappliedRows.put(row.key(), new UnappliedRow(row, log.last() + 1));
        return row;
    }

    private void decide(RowLookup each, PreparedWriteHandler ready) {
        List<SiblingReplacement.RowReplacement> steps = new ArrayList<>();
        for (Mutation change : each.changes.values()) {
            SiblingReplacement.RowReplacement step =
                    replacement.replace(change, newest(each, change.key()));
            Optional<Refusal> refused = step.refusal();
            if (refused.isPresent()) {
                state.out.reply(each.request.id(), refused.get());
                return;
            }
            steps.add(step);
        }
        ready.write(each.request, each.operation, name -> rows(steps, name));
    }

    private @Nullable VersionedRow newest(RowLookup each, Bytes key) {
        VersionedRow stored = each.found.get(key);
        UnappliedRow ours = unappliedRows.get(key);
        if (ours == null) return stored;
        return stored == null
                ? ours.row
                : CellRows.merge(state.policy.conflict(), stored, ours.row);
    }

    private List<VersionedRow> rows(
            List<SiblingReplacement.RowReplacement> steps, MutationHeader name) {
        List<VersionedRow> rows = new ArrayList<>();
        for (SiblingReplacement.RowReplacement step : steps) rows.add(unapplied(step.toRow(name)));
        return rows;
    }

    /// Forgets rows that are applied: later reads find them in the store.
    public void applied() {
        long seenByAll = log.applied();
        for (RowLookup each : lookups.values()) seenByAll = Math.min(seenByAll, each.appliedBefore);
        unappliedCells.forgetUntil(seenByAll);
        TreeSet<Bytes> awaited = new TreeSet<>();
        for (RowLookup each : lookups.values()) awaited.addAll(each.changes.keySet());
        unappliedRows
                .entrySet()
                .removeIf(each ->
                        each.getValue().index <= log.applied() && !awaited.contains(each.getKey()));
    }
}
