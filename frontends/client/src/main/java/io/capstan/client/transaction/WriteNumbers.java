package io.capstan.client.transaction;

import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.Staging;
import java.util.BitSet;

/// Numbers the writes of a transaction for [Staging], and knows which of the staged ones count.
///
/// The writes between two savepoints share a number: `first` plus their place in the undo log.
/// Example: the log has two writes, a savepoint, and a third write. They are staged as 2, 2 and 4,
/// and `first` becomes 6. A rollback to the savepoint then undoes the numbers in [4, 6).
final class WriteNumbers {
    /// That of the writes before the first savepoint, which have no place in the log.
    static final long BEFORE_SAVEPOINTS = Staging.LOCK_NUMBER + 1;

    private static final long NONE_HIDDEN = Long.MAX_VALUE;

    /// That of the first place in the undo log. All staged writes have lower ones.
    long first = BEFORE_SAVEPOINTS + 1;

    /// The places in the undo log at which there are savepoints.
    final BitSet marks = new BitSet(0);

    private NumberRanges undone = NumberRanges.NONE;
    private long hiddenFrom = NONE_HIDDEN;

    /// An undo log of this length was staged.
    void skip(int places) {
        first += places + 1L;
        marks.clear();
    }

    /// A number for writes that reads do not see yet. The undo log is empty.
    long nextHidden() {
        hiddenFrom = Math.min(hiddenFrom, first);
        return first++;
    }

    boolean isHidden(long number) {
        return number >= hiddenFrom;
    }

    void showHidden() {
        hiddenFrom = NONE_HIDDEN;
    }

    void undoStagedFrom(long number) {
        undone = undone.with(number, first);
        if (undone.size() > Staging.MAX_UNDONE_RANGES)
            throw TransactionBuffer.tooLarge(
                    "has undone staged writes more than " + Staging.MAX_UNDONE_RANGES + " times");
    }

    NumberRanges undone() {
        return undone;
    }

    /// All but the writes that reads see.
    NumberRanges exceptShown() {
        return undone.with(Staging.LOCK_NUMBER, BEFORE_SAVEPOINTS).with(hiddenFrom, Long.MAX_VALUE);
    }

    NumberRanges exceptHidden() {
        return undone.with(Staging.LOCK_NUMBER, hiddenFrom);
    }
}
