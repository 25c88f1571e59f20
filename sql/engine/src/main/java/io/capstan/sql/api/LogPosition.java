package io.capstan.sql.api;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.Locale;

/// What clients of logical replication know as a log sequence number. The upper bits count the
/// milliseconds since 2026, and the lower 23 number the messages of that millisecond. So every node
/// computes the same positions from the times of commits.
///
/// | lower bits | position of |
/// | --- | --- |
/// | 0 | the beginning of the millisecond's transaction |
/// | 1 to 2^22 - 1 | its rows |
/// | the next 2^22 - 2 | rows of a later transaction that has more than those |
/// | 2^23 - 2 | its commit |
/// | 2^23 - 1 | its end: who is there has the whole transaction |
public final class LogPosition {
    private static final long EPOCH_UNIX_MILLIS = 1_767_225_600_000L;
    private static final int NUMBER_BITS = 23;
    private static final long OWN_NUMBERS = 1L << (NUMBER_BITS - 1);
    private static final long LENT_NUMBERS = OWN_NUMBERS - 2;

    private LogPosition() {}

    public static long beginning(long unixMillis) {
        if (unixMillis <= EPOCH_UNIX_MILLIS)
            throw SqlErrors.of(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the cluster's clocks show a time before 2026, which has no log position");
        return (unixMillis - EPOCH_UNIX_MILLIS) << NUMBER_BITS;
    }

    /// `number` counts from 1. As in PostgreSQL, a row can lie before an earlier transaction's
    /// commit.
    public static long row(long unixMillis, long number) {
        if (number < OWN_NUMBERS) return beginning(unixMillis) + number;
        long beyond = number - OWN_NUMBERS;
        return beginning(unixMillis - 1 - beyond / LENT_NUMBERS)
                + OWN_NUMBERS
                + beyond % LENT_NUMBERS;
    }

    public static long commit(long unixMillis) {
        return end(unixMillis) - 1;
    }

    public static long end(long unixMillis) {
        return beginning(unixMillis + 1) - 1;
    }

    /// A reader at this position has all commits up to the result, which is the last time of a
    /// millisecond.
    public static HybridTime completeUntil(long position) {
        return HybridTime.ofMillis(EPOCH_UNIX_MILLIS + ((position + 1) >>> NUMBER_BITS)).previous();
    }

    /// The position of a reader that has all commits up to this time.
    public static long reachedAt(HybridTime time) {
        return end(time.next().millis() - 1);
    }

    public static String text(long position) {
        return String.format(Locale.ROOT, "%X/%X", position >>> Integer.SIZE, (int) position);
    }
}
