package io.capstan.checker.history;

import java.util.Arrays;

/// A growing column of ints, without boxing.
public final class IntColumn {
    private static final int FIRST_ROOM = 16;

    private int[] cells = new int[FIRST_ROOM];
    private int size;

    public void add(int cell) {
        if (size == cells.length) {
            cells = Arrays.copyOf(cells, size + (size >> 1) + 1);
        }
        cells[size++] = cell;
    }

    public void removeLast() {
        size--;
    }

    public void set(int row, int cell) {
        cells[row] = cell;
    }

    public int cell(int row) {
        return cells[row];
    }

    public int size() {
        return size;
    }

    /// The cells from one row, inclusive, to another, exclusive.
    public int[] slice(int from, int to) {
        return Arrays.copyOfRange(cells, from, to);
    }

    public int[] toArray() {
        return Arrays.copyOf(cells, size);
    }
}
