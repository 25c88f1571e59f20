package io.capstan.core.transaction;

import java.util.List;

/// What a step of a large transaction does with the part that waits at a shard for the commit.
///
/// Every staged write has a number. Of the writes to one key, the one with the highest number
/// counts, unless a rollback to a savepoint has undone it. So steps can be repeated in any order.
public sealed interface Staging {
    /// The number of a write that only repeats the value of a locked row.
    long LOCK_NUMBER = 0;

    /// The most ranges of undone writes; a transaction with more fails with `CAP-1804`.
    int MAX_UNDONE_RANGES = 4_096;

    /// Adds the step's reads and writes. `numbers` are those of the writes, in their order.
    record Add(List<Long> numbers) implements Staging {
        public Add {
            numbers = List.copyOf(numbers);
        }
    }

    /// Ends the part: from now on it may commit, without the `undone` writes. After the commit,
    /// each `Finish` moves at most `rowsPerStep` of its rows.
    record Seal(NumberRanges undone, int rowsPerStep) implements Staging {}
}
