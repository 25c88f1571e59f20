package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// Lists, for each value, the open operations that need it and those that set it, as sets of slots.
/// Valid until the next invocation or completion.
final class OpenOperationsByValue {
    private static final int VACANT = -1;

    private final OpenOperations slots;
    private final long[] none;
    private final long[] writes;

    /// The values, with open addressing; the sets of a value have the same index as its cell.
    private final int[] cells;

    private final long[][] readsOf;
    private final long[][] writesOf;
    private final long[][] casFrom;

    OpenOperationsByValue(OpenOperations slots) {
        this.slots = slots;
        none = new long[slots.words];
        writes = new long[slots.words];
        int open = 0;
        for (long word : slots.open) {
            open += Long.bitCount(word);
        }
        int room = Integer.highestOneBit(4 * open + 1) << 1;
        cells = new int[room];
        Arrays.fill(cells, VACANT);
        readsOf = new long[room][];
        writesOf = new long[room][];
        casFrom = new long[room][];
        for (int x = BitSets.next(slots.open, 0); x >= 0; x = BitSets.next(slots.open, x + 1)) {
            enter(x);
        }
    }

    private void enter(int x) {
        if (slots.changesNothing(x)) {
            BitSets.add(set(readsOf, slots.first[x]), x);
        } else if (slots.kind[x] == RegisterOperationKind.WRITE) {
            BitSets.add(writes, x);
            BitSets.add(set(writesOf, slots.first[x]), x);
        } else {
            BitSets.add(set(casFrom, slots.first[x]), x);
        }
    }

    private long[] set(long[][] sets, int value) {
        int cell = cell(value);
        if (cells[cell] == VACANT) {
            cells[cell] = value;
            readsOf[cell] = new long[slots.words];
            writesOf[cell] = new long[slots.words];
            casFrom[cell] = new long[slots.words];
        }
        return sets[cell];
    }

    /// The cell of the value, or the vacant cell where it would go.
    private int cell(int value) {
        int mask = cells.length - 1;
        int cell = ((value * 0x9e3779b9) >>> 7) & mask;
        while (cells[cell] != VACANT && cells[cell] != value) {
            cell = (cell + 1) & mask;
        }
        return cell;
    }

    /// All open writes.
    long[] writes() {
        return writes;
    }

    /// The compare-and-sets that expect this value and change it.
    long[] casFrom(int value) {
        return known(value) ? casFrom[cell(value)] : none;
    }

    private boolean known(int value) {
        return value >= 0 && cells[cell(value)] == value;
    }

    /// Whether an open operation that is not used yet needs the value.
    boolean isWanted(SearchConfiguration c, int value) {
        if (!known(value)) {
            return false;
        }
        int cell = cell(value);
        for (int w = 0; w < slots.words; w++) {
            if (((readsOf[cell][w] | casFrom[cell][w]) & ~c.used[w]) != 0) {
                return true;
            }
        }
        return false;
    }

    /// Applies all open operations that would not change the current value: reads become used,
    /// writes free.
    void applyWithoutChange(SearchConfiguration c) {
        if (!known(c.state)) {
            return;
        }
        int cell = cell(c.state);
        for (int w = 0; w < slots.words; w++) {
            c.used[w] |= readsOf[cell][w];
            c.free[w] = (c.free[w] | writesOf[cell][w]) & ~c.used[w];
        }
    }
}
