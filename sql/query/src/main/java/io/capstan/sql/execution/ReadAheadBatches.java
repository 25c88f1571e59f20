package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads an input ahead, so that one round trip can serve many of its rows.
final class ReadAheadBatches {
    /// The most keys in one request to the store. More keys take further requests.
    static final int MAX_ROWS = 256;

    private final Cursor input;
    private final SlotList slots;
    private final MemoryBudget memory;
    private final Execution execution;
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private boolean finished;

    ReadAheadBatches(Cursor input, SlotList slots, int memorySlot, Execution execution) {
        this.input = input;
        this.slots = slots;
        this.memory = execution.renewMemory(memorySlot);
        this.execution = execution;
    }

    /// Replaces the batch by the next one, and tells whether it has any rows.
    boolean read(int wantedRows) {
        return read(Math.min(wantedRows, MAX_ROWS), Long.MAX_VALUE);
    }

    /// The batch has at least one row, and ends with the first that exceeds `maxBytes`.
    boolean read(int maxRows, long maxBytes) {
        if (!rows.isEmpty()) {
            // The input expects to find its last row in the slots.
            load(rows.size() - 1);
        }
        rows.clear();
        memory.releaseAll();
        while (!finished
                && (rows.isEmpty()
                        || (rows.size() < maxRows && memory.reservedBytes() < maxBytes))) {
            finished = !input.next();
            if (!finished) {
                rows.add(slots.save(execution));
                memory.reserve(rows.getLast());
            }
        }
        return !rows.isEmpty();
    }

    int size() {
        return rows.size();
    }

    void load(int index) {
        slots.load(execution, rows.get(index));
    }

    /// For each row of the batch, the row that `lookup` finds for it, or null. Each key is
    /// requested once.
    List<@Nullable Object @Nullable []> fetch(KeyLookup lookup, BitSet skipped) {
        Map<List<Object>, Integer> numbers = new LinkedHashMap<>();
        List<Object[]> keys = new ArrayList<>();
        int[] keyOfRow = new int[rows.size()];
        for (int i = 0; i < keyOfRow.length; i++) {
            load(i);
            Object[] key = skipped.get(i) ? null : lookup.evaluateKey(execution);
            keyOfRow[i] =
                    key == null
                            ? -1
                            : numbers.computeIfAbsent(Arrays.asList(key), _ -> keys.size());
            if (key != null && keyOfRow[i] == keys.size()) {
                keys.add(key);
            }
        }
        List<@Nullable Object @Nullable []> found = lookup.fetch(keys, execution);
        List<@Nullable Object @Nullable []> result = new ArrayList<>();
        for (int number : keyOfRow) {
            result.add(number < 0 ? null : found.get(number));
        }
        return result;
    }
}
