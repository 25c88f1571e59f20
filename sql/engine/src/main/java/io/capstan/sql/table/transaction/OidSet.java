package io.capstan.sql.table.transaction;

import java.util.Arrays;

/// The oids of the tables that a statement or transaction has used. Most have only a few.
public final class OidSet {
    private static final int[] NONE = {};

    private int[] sorted = NONE;
    private int size;

    int size() {
        return size;
    }

    public boolean contains(int oid) {
        return Arrays.binarySearch(sorted, 0, size, oid) >= 0;
    }

    public void add(int oid) {
        int place = -1 - Arrays.binarySearch(sorted, 0, size, oid);
        if (place < 0) return;
        if (size == sorted.length) sorted = Arrays.copyOf(sorted, Math.max(4, 2 * size));
        System.arraycopy(sorted, place, sorted, place + 1, size++ - place);
        sorted[place] = oid;
    }

    void remove(int oid) {
        int place = Arrays.binarySearch(sorted, 0, size, oid);
        if (place >= 0) System.arraycopy(sorted, place + 1, sorted, place, --size - place);
    }
}
