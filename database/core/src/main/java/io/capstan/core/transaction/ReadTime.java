package io.capstan.core.transaction;

import io.capstan.core.time.HybridTime;

/// The time as of which a read sees the rows.
public record ReadTime(Choice choice, HybridTime time) {
    /// How the read's time follows from `time`.
    public enum Choice {
        /// Exactly that time.
        EXACT,
        /// The present, and at least that time.
        NEWEST,
        /// Like [#NEWEST], and at least the latest time that it could be now; for commit wait.
        LATEST_POSSIBLE,
        /// Like [#NEWEST], and the answer says whether it is fresh for the whole table. Over
        /// several shards, the coordinator chooses a time and reads as for [#UNCERTAIN].
        FRESH,
        /// That time, unless the rows have a later change that may have been acknowledged before
        /// the time was chosen. Then the answer is `changed`, and names a time that includes the
        /// change.
        UNCERTAIN
    }

    public static ReadTime exactly(HybridTime time) {
        return new ReadTime(Choice.EXACT, time);
    }

    public static ReadTime atLeast(HybridTime time) {
        return new ReadTime(Choice.NEWEST, time);
    }

    /// Whether it needs [io.capstan.core.format.Feature#FRESH_SNAPSHOTS].
    public boolean checksFreshness() {
        return choice == Choice.FRESH || choice == Choice.UNCERTAIN;
    }

    public boolean isExact() {
        return choice == Choice.EXACT;
    }
}
