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
        LATEST_POSSIBLE
    }

    public static ReadTime exactly(HybridTime time) {
        return new ReadTime(Choice.EXACT, time);
    }

    public static ReadTime atLeast(HybridTime time) {
        return new ReadTime(Choice.NEWEST, time);
    }

    public boolean isExact() {
        return choice == Choice.EXACT;
    }
}
