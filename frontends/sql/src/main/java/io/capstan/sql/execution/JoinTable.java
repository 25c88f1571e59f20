package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.HashSorter;
import io.capstan.sql.spill.HashedRowFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows of one side of a join, found by their join keys: in memory, or else in the temporary
/// file. Either way the rows of a key keep their order.
///
/// Add all rows, then call [#finish], then read.
final class JoinTable {
    private final HashMatch match;
    private final SlotList slots;
    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private final Execution execution;
    private Map<List<@Nullable Object>, List<Row>> buckets = new LinkedHashMap<>();
    private @Nullable HashSorter spilling;
    private @Nullable HashedRowFile file;
    private @Nullable BitSet matched;
    private int rowCount;

    /// `values`: those of the slots, and then those of the keys.
    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Row(@Nullable Object[] values, int number) {}

    private interface Rows {
        @Nullable Row next();
    }

    JoinTable(SlotList slots, HashMatch match, MemoryBudget owner, Execution execution) {
        this.match = match;
        this.slots = slots;
        this.owner = owner;
        this.execution = execution;
        memory = owner.newShare();
    }

    /// Adds all rows and finishes. Without `maySpill`, it gives up once they do not fit into half
    /// of the free memory, keeps none, and returns false.
    boolean fill(Operator input, boolean maySpill) {
        long maxBytes = maySpill ? Long.MAX_VALUE : memory.freeBytes() / 2;
        Cursor rows = input.open(execution, Operator.ALL_ROWS);
        while (rows.next()) {
            @Nullable Object[] row = slots.save(execution, match.buildKeys());
            if (maySpill) add(keyOf(row), row);
            else keep(keyOf(row), row);
            if (memory.reservedBytes() > maxBytes) {
                buckets = new LinkedHashMap<>();
                memory.releaseAll();
                return false;
            }
        }
        finish();
        return true;
    }

    List<@Nullable Object> keyOf(@Nullable Object[] row) {
        int from = slots.size();
        return match.buildKey(Arrays.copyOfRange(row, from, from + match.buildKeys().size()));
    }

    /// Whether the key is known to have a row, without a look into the file.
    boolean hasInMemory(List<@Nullable Object> key) {
        return buckets.containsKey(key);
    }

    void add(List<@Nullable Object> key, @Nullable Object[] row) {
        keep(key, row);
        if (memory.isFull()) spill();
    }

    private void keep(List<@Nullable Object> key, @Nullable Object[] row) {
        if (rowCount == Integer.MAX_VALUE)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the inner side of a join has more than " + rowCount + " rows");
        int number = rowCount++;
        if (spilling != null) {
            spilling.add(key, row);
            return;
        }
        List<Row> bucket = buckets.computeIfAbsent(key, _ -> new ArrayList<>(1));
        if (bucket.isEmpty()) memory.reserveHashEntry(row);
        else memory.reserve(row);
        bucket.add(new Row(row, number));
    }

    private void spill() {
        var sorter = new HashSorter(owner, execution);
        memory.releaseAll();
        for (var bucket : buckets.entrySet())
            for (Row row : bucket.getValue()) sorter.add(bucket.getKey(), row.values());
        buckets = new LinkedHashMap<>();
        spilling = sorter;
    }

    void finish() {
        if (spilling != null) file = new HashedRowFile(spilling, owner);
        spilling = null;
    }

    boolean isEmpty() {
        return rowCount == 0;
    }

    /// From now on it notes which rows match, for [#unmatched].
    void noteMatches() {
        owner.adjust(rowCount / Byte.SIZE);
        matched = new BitSet(rowCount);
    }

    /// The rows that match the current row of the other side.
    Cursor probe() {
        if (file == null && buckets.isEmpty()) return Cursor.EMPTY;
        List<@Nullable Object> key = match.probeKey(execution);
        return key.contains(null) ? Cursor.EMPTY : probe(key);
    }

    Cursor probe(List<@Nullable Object> key) {
        List<Row> bucket = buckets.get(key);
        if (file == null && bucket == null) return Cursor.EMPTY;
        Rows candidates =
                file == null
                        ? of(Objects.requireNonNull(bucket).iterator())
                        : of(file.candidates(key));
        return () -> {
            for (Row row = candidates.next(); row != null; row = candidates.next()) {
                execution.step();
                if (file != null && !keyOf(row.values()).equals(key)) continue;
                slots.load(execution, row.values());
                if (!Filter.allHold(match.residual(), execution)) continue;
                if (matched != null) matched.set(row.number());
                return true;
            }
            return false;
        };
    }

    /// The rows that no probe has returned, each with its keys appended.
    RowCursor unmatched() {
        Rows rows =
                file == null
                        ? of(buckets.values().stream().flatMap(List::stream).iterator())
                        : of(file.all());
        return () -> {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                execution.step();
                if (matched == null || !matched.get(row.number())) return row.values();
            }
            return null;
        };
    }

    private static Rows of(Iterator<Row> rows) {
        return () -> rows.hasNext() ? rows.next() : null;
    }

    private static Rows of(HashedRowFile.Rows rows) {
        return () -> {
            @Nullable Object[] values = rows.next();
            return values == null ? null : new Row(values, (int) rows.number());
        };
    }
}
