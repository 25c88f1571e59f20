package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.HashSorter;
import io.capstan.sql.spill.HashedRowFile;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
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
    private final KeyBytes keyBytes = new KeyBytes();
    private RowsByKey inMemory;
    private @Nullable HashSorter spilling;
    private @Nullable HashedRowFile file;
    private @Nullable BitSet matched;
    private int rowCount;

    JoinTable(SlotList slots, HashMatch match, MemoryBudget owner, Execution execution) {
        this.match = match;
        this.slots = slots;
        this.owner = owner;
        this.execution = execution;
        memory = owner.newShare();
        inMemory = new RowsByKey(memory);
    }

    /// Adds all rows and finishes. Without `maySpill`, it gives up once they do not fit into half
    /// of the free memory, keeps none, and returns false.
    boolean fill(Operator input, boolean maySpill) {
        long maxBytes = maySpill ? Long.MAX_VALUE : memory.freeBytes() / 2;
        Cursor rows = input.open(execution, Operator.ALL_ROWS);
        while (rows.next()) {
            @Nullable Object[] row = slots.save(execution, match.buildKeys());
            keep(row);
            if (maySpill && memory.isFull()) spill();
            if (memory.reservedBytes() > maxBytes) {
                forgetRows();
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
        return inMemory.first(keyBytes.of(key)) != RowsByKey.NONE;
    }

    /// `row`: the values of the slots, and then those of the keys.
    void add(@Nullable Object[] row) {
        keep(row);
        if (memory.isFull()) spill();
    }

    private void keep(@Nullable Object[] row) {
        if (rowCount == Integer.MAX_VALUE)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the inner side of a join has more than " + rowCount + " rows");
        rowCount++;
        if (spilling != null) spilling.add(keyOf(row), row);
        else inMemory.add(keyBytes.of(match.buildKeys(), row, slots.size()), row);
    }

    private void spill() {
        var sorter = new HashSorter(owner, execution);
        RowsByKey rows = inMemory;
        forgetRows();
        for (int row = 0; row < rows.size(); row++) sorter.add(keyOf(rows.get(row)), rows.get(row));
        spilling = sorter;
    }

    private void forgetRows() {
        inMemory = new RowsByKey(memory);
        memory.releaseAll();
    }

    void finish() {
        if (spilling != null) file = new HashedRowFile(spilling, owner);
        spilling = null;
    }

    boolean isEmpty() {
        return rowCount == 0;
    }

    /// In the order in which they were added; null if they are in the file.
    @Nullable List<@Nullable Object[]> rowsInMemory() {
        return file == null ? inMemory.all() : null;
    }

    /// From now on it notes which rows match, for [#unmatched].
    void noteMatches() {
        owner.adjust(rowCount / Byte.SIZE);
        matched = new BitSet(rowCount);
    }

    /// The rows that match the current row of the other side.
    Cursor probe() {
        if (file != null) {
            List<@Nullable Object> key = match.probeKey(execution);
            return key.contains(null) ? Cursor.EMPTY : probe(key);
        }
        if (inMemory.size() == 0 || keyBytes.of(match.probeKeys(), execution).hasNull())
            return Cursor.EMPTY;
        return probeMemory(keyBytes);
    }

    Cursor probe(List<@Nullable Object> key) {
        if (file == null) return probeMemory(keyBytes.of(key));
        HashedRowFile.Rows candidates = file.candidates(key);
        return () -> {
            for (var row = candidates.next(); row != null; row = candidates.next()) {
                execution.step();
                if (keyOf(row).equals(key) && matches(row, (int) candidates.number())) return true;
            }
            return false;
        };
    }

    private Cursor probeMemory(KeyBytes key) {
        int first = inMemory.first(key);
        if (first == RowsByKey.NONE) return Cursor.EMPTY;
        return new Cursor() {
            private int next = first;

            @Override
            public boolean next() {
                while (next != RowsByKey.NONE) {
                    execution.step();
                    int row = next;
                    next = inMemory.next(row);
                    if (matches(inMemory.get(row), row)) return true;
                }
                return false;
            }
        };
    }

    private boolean matches(@Nullable Object[] row, int number) {
        slots.load(execution, row);
        if (!Filter.allHold(match.residual(), execution)) return false;
        if (matched != null) matched.set(number);
        return true;
    }

    /// The rows that no probe has returned, each with its keys appended.
    RowCursor unmatched() {
        if (file == null) {
            Iterator<Integer> numbers =
                    IntStream.range(0, inMemory.size()).filter(this::isUnmatched).iterator();
            return () -> numbers.hasNext() ? inMemory.get(numbers.next()) : null;
        }
        HashedRowFile.Rows rows = file.all();
        return () -> {
            @Nullable Object[] row = rows.next();
            while (row != null && !isUnmatched((int) rows.number())) row = rows.next();
            return row;
        };
    }

    private boolean isUnmatched(int number) {
        execution.step();
        return matched == null || !matched.get(number);
    }
}
