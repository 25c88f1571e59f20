package io.capstan.checker.history;

import java.util.Arrays;

/// A growing column of longs, without boxing; cells that were never set contain [#UNSET]. It
/// allocates nothing before the first cell is set.
final class LongColumn {
    static final long UNSET = Long.MIN_VALUE;

    private static final int FIRST_ROOM = 16;

    private long[] cells = {};

    void set(int row, long cell) {
        if (row >= cells.length) {
            int before = cells.length;
            cells = Arrays.copyOf(cells, Math.max(FIRST_ROOM, row + (row >> 1) + 1));
            Arrays.fill(cells, before, cells.length, UNSET);
        }
        cells[row] = cell;
    }

    long cell(int row) {
        return row < cells.length ? cells[row] : UNSET;
    }

    long bytes() {
        return (long) cells.length * Long.BYTES;
    }
}
