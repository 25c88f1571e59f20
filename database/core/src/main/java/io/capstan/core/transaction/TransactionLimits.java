package io.capstan.core.transaction;

import java.time.Duration;

/// The limits of transactions that clients and nodes must agree on.
public final class TransactionLimits {
    /// The most rows that a transaction writes, and the most keys and pages that it has checked at
    /// its commit. More are refused with `CAP-1804`.
    public static final int MAX_ROWS = 250_000;

    /// The most bytes of keys and values that it writes, with the same refusal.
    public static final long MAX_BYTES = 128L << 20;

    /// The most rows that one log entry checks or writes. A larger transaction prepares in parts.
    public static final int MAX_PART_ROWS = 16_384;

    /// The same for bytes.
    public static final int MAX_PART_BYTES = 2 << 20;

    /// The longest time from a transaction's start to its commit.
    public static final Duration MAX_DURATION = Duration.ofHours(1);

    /// How long after its start the shards know a transaction's outcome.
    public static final Duration OUTCOME_RETENTION = Duration.ofHours(6);

    /// The same for a commit with a [brief outcome][CommitShortcuts].
    public static final Duration BRIEF_RETENTION = Duration.ofMinutes(10);

    /// A leader releases the locks of a transaction whose client was silent for this long.
    public static final Duration LOCK_LEASE = Duration.ofMillis(1_500);

    /// The most shards of a three-phase commit, each of which stores the list of all. More are
    /// refused with `CAP-1804`.
    public static final int MAX_VOTERS = 1_024;

    /// The most transactions that one message names as being waited for.
    public static final int MAX_BLOCKERS = 256;

    private TransactionLimits() {}
}
