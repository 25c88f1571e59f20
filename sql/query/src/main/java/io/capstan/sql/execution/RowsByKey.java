package io.capstan.sql.execution;

import io.capstan.sql.expression.MemoryBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a join's side that are in memory. They are numbered as they come, and each points to
/// the next one with its key.
final class RowsByKey {
    static final int NONE = KeyNumbers.ABSENT;

    /// A row's share of the arrays here, with the room that they keep free.
    private static final int LINK_BYTES = 16;

    private final MemoryBudget memory;
    private final KeyNumbers keys;
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private int[] firstOfKey = new int[4];
    private int[] lastOfKey = new int[4];
    private int[] nextOfRow = new int[4];

    RowsByKey(MemoryBudget memory) {
        this.memory = memory;
        keys = new KeyNumbers(memory);
    }

    int size() {
        return rows.size();
    }

    @Nullable Object[] get(int row) {
        return rows.get(row);
    }

    List<@Nullable Object[]> all() {
        return Collections.unmodifiableList(rows);
    }

    void add(KeyBytes key, @Nullable Object[] values) {
        int row = rows.size();
        int knownKeys = keys.size();
        int number = keys.add(key);
        memory.reserve(values);
        memory.adjust(LINK_BYTES);
        rows.add(values);
        nextOfRow = with(nextOfRow, row, NONE);
        if (number == knownKeys) firstOfKey = with(firstOfKey, number, row);
        else nextOfRow[lastOfKey[number]] = row;
        lastOfKey = with(lastOfKey, number, row);
    }

    private static int[] with(int[] array, int index, int value) {
        int[] result = index < array.length ? array : Arrays.copyOf(array, 2 * index);
        result[index] = value;
        return result;
    }

    /// The first row with this key, or [#NONE].
    int first(KeyBytes key) {
        int number = keys.find(key);
        return number == KeyNumbers.ABSENT ? NONE : firstOfKey[number];
    }

    /// The next row with the key of this one, or [#NONE].
    int next(int row) {
        return nextOfRow[row];
    }
}
