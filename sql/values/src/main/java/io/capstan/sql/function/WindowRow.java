package io.capstan.sql.function;

import org.jspecify.annotations.Nullable;

/// A row within its sorted partition, as window functions see it. All numbers count from 0.
public interface WindowRow {
    int index();

    int partitionSize();

    /// Unlike [#partitionSize], it reads no further than that row.
    boolean hasRow(long index);

    /// The first row that sorts equal to this one.
    int peerStart();

    /// The first row that sorts after this one.
    int peerEnd();

    int peerGroup();

    int frameSize();

    /// The index in the partition of the frame's n-th row.
    int frameRow(int n);

    @Nullable Object argument(int rowIndex, int argument);
}
