package io.capstan.sql.expression;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The slots of a row, in order. Operators that hold rows copy them out of the slots and back.
public final class SlotList {
    private final int[] slots;

    private SlotList(int[] slots) {
        this.slots = slots;
    }

    public static SlotList of(BitSet slots) {
        return new SlotList(slots.stream().toArray());
    }

    public static SlotList of(List<SlotValue> values) {
        int[] slots = new int[values.size()];
        Arrays.setAll(slots, i -> values.get(i).slot());
        return new SlotList(slots);
    }

    public int size() {
        return slots.length;
    }

    public int get(int index) {
        return slots[index];
    }

    public boolean isSameAs(SlotList other) {
        return Arrays.equals(slots, other.slots);
    }

    public BitSet toSet() {
        var set = new BitSet();
        for (int slot : slots) {
            set.set(slot);
        }
        return set;
    }

    public @Nullable Object[] save(Execution execution) {
        return save(execution, List.of());
    }

    /// The values of the slots, followed by the values of `appended`.
    public @Nullable Object[] save(Execution execution, List<Expression> appended) {
        @Nullable Object[] row = new @Nullable Object[slots.length + appended.size()];
        for (int i = 0; i < slots.length; i++) {
            row[i] = execution.get(slots[i]);
        }
        for (int i = 0; i < appended.size(); i++) {
            row[slots.length + i] = appended.get(i).evaluate(execution);
        }
        return row;
    }

    /// Writes the first values of `row` to the slots.
    public void load(Execution execution, @Nullable Object[] row) {
        for (int i = 0; i < slots.length; i++) {
            execution.set(slots[i], row[i]);
        }
    }

    public void setNull(Execution execution) {
        for (int slot : slots) {
            execution.set(slot, null);
        }
    }

    /// Whether the slots still hold the very objects that were saved.
    @SuppressWarnings("ReferenceEquality") // Equal values can differ, like '1 day' and '24 hours'.
    public boolean unchangedSince(Execution execution, @Nullable Object[] saved) {
        for (int i = 0; i < slots.length; i++) {
            if (execution.get(slots[i]) != saved[i]) {
                return false;
            }
        }
        return true;
    }
}
