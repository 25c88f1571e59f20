package io.capstan.sql.layout;

import io.capstan.core.locality.JournalName;
import io.capstan.sql.schema.SequenceDefinition;
import java.util.OptionalLong;

/// The values of a sequence that are kept for the sides of a partition, so that no two sides give
/// out the same one. These numbers are part of the stored format.
///
/// A value's **position** is the value divided by the increment. Each [#PERIOD] of positions ends
/// with one gap for each side, and ordinary calls skip them all. With an increment of 1 they give 1
/// to 143,999, and then 200,000. The first side draws 144,000 to 151,999, and then 344,000.
///
/// A sequence that cycles has no gaps, and none has any in a period that its limit cuts short.
public record SequenceGaps(SequenceDefinition.Options options) {
    public static final long PERIOD = 200_000;

    /// The positions in one gap.
    public static final long SIZE = 8_000;

    private static final long FIRST_GAP = PERIOD - JournalName.MAX_SIDES * SIZE;

    public long position(long value) {
        return Math.floorDiv(value, options.increment());
    }

    /// Where the gap of this side begins in the period with this number.
    public static long start(int slot, long period) {
        return period * PERIOD + FIRST_GAP + slot * SIZE;
    }

    /// If the value lies in a gap: the last value of that period.
    public OptionalLong endAround(long value) {
        long position = position(value);
        if (position < 0 || position % PERIOD < FIRST_GAP || !hasGapsIn(position / PERIOD))
            return OptionalLong.empty();
        return OptionalLong.of(valueAt((position / PERIOD + 1) * PERIOD - 1, value));
    }

    public boolean hasGapsIn(long period) {
        long limit = options.increment() > 0 ? options.max() : options.min();
        return !options.cycle() && period < position(Math.max(limit, -Long.MAX_VALUE)) / PERIOD;
    }

    /// The value at this position, among those that the sequence reaches from `known`.
    public long valueAt(long position, long known) {
        return known + (position - position(known)) * options.increment();
    }
}
