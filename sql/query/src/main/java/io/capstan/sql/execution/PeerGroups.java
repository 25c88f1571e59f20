package io.capstan.sql.execution;

import io.capstan.sql.expression.MemoryBudget;
import java.util.Arrays;

/// Where the groups of equal rows begin in a window's partition, in a bit and a half for each row.
final class PeerGroups {
    /// A set bit marks the first row of a group.
    private long[] starts = new long[1];

    /// How many groups begin before each word of [#starts].
    private int[] groupsBefore = new int[1];

    private int rows;
    private int groups;

    void add(boolean beginsGroup, MemoryBudget memory) {
        int word = rows / Long.SIZE;
        if (word == starts.length) {
            memory.adjust((long) word * (Long.BYTES + Integer.BYTES));
            starts = Arrays.copyOf(starts, 2 * word);
            groupsBefore = Arrays.copyOf(groupsBefore, 2 * word);
        }
        if (rows % Long.SIZE == 0) groupsBefore[word] = groups;
        if (beginsGroup) {
            starts[word] |= 1L << rows;
            groups++;
        }
        rows++;
    }

    int count() {
        return groups;
    }

    int groupOf(int row) {
        int word = row / Long.SIZE;
        long upToRow = starts[word] << (Long.SIZE - 1 - row % Long.SIZE);
        return groupsBefore[word] + Long.bitCount(upToRow) - 1;
    }

    /// The group's first row: 0 before the first group, and the number of rows after the last.
    int startOf(long group) {
        if (group <= 0) return 0;
        if (group >= groups) return rows;
        int word = 0;
        for (int high = (rows - 1) / Long.SIZE; word < high; ) {
            int middle = (word + high + 1) >>> 1;
            if (groupsBefore[middle] <= group) word = middle;
            else high = middle - 1;
        }
        long bit = Long.expand(1L << (group - groupsBefore[word]), starts[word]);
        return word * Long.SIZE + Long.numberOfTrailingZeros(bit);
    }
}
