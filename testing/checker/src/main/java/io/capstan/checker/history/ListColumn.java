package io.capstan.checker.history;

import java.util.Arrays;

/// A growing column of int lists, four bytes per element; rows that were never set have no list.
final class ListColumn {
    /// A row without a list.
    private static final int NONE = -1;

    private static final int FIRST_ROOM = 16;

    private int[] begins = {};
    private int[] lengths = {};
    private final IntColumn elements = new IntColumn();

    /// Sets the list of a row, once.
    void set(int row, int[] list) {
        if (row >= begins.length) {
            grow(row);
        }
        begins[row] = elements.size();
        lengths[row] = list.length;
        for (int element : list) {
            elements.add(element);
        }
    }

    private void grow(int row) {
        int before = begins.length;
        int room = Math.max(FIRST_ROOM, row + (row >> 1) + 1);
        begins = Arrays.copyOf(begins, room);
        lengths = Arrays.copyOf(lengths, room);
        Arrays.fill(begins, before, room, NONE);
    }

    boolean isSet(int row) {
        return row < begins.length && begins[row] != NONE;
    }

    /// The list of a row; empty if it has none.
    int[] list(int row) {
        return isSet(row) ? elements.slice(begins[row], begins[row] + lengths[row]) : new int[0];
    }

    long bytes() {
        return 2L * Integer.BYTES * begins.length + (long) elements.size() * 3 / 2 * Integer.BYTES;
    }
}
