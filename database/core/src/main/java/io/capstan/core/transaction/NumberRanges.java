package io.capstan.core.transaction;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// An immutable set of numbers that consists of a few ranges. `bounds` ascend, and are in turn the
/// first number of a range and the one after its last: `[3, 5, 9, 10]` is the set of 3, 4 and 9.
public record NumberRanges(List<Long> bounds) {
    public static final NumberRanges NONE = new NumberRanges(List.of());

    public NumberRanges {
        bounds = List.copyOf(bounds);
    }

    public boolean contains(long number) {
        int index = Collections.binarySearch(bounds, number);
        int boundsUpToIt = index < 0 ? -index - 1 : index + 1;
        return boundsUpToIt % 2 == 1;
    }

    /// This set and the numbers in [from, until).
    public NumberRanges with(long from, long until) {
        if (from >= until) return this;
        List<Long> united = new ArrayList<>();
        for (long bound : bounds) if (bound < from) united.add(bound);
        if (united.size() % 2 == 0) united.add(from);
        if (!contains(until)) united.add(until);
        for (long bound : bounds) if (bound > until) united.add(bound);
        return new NumberRanges(united);
    }

    /// The number of ranges.
    public int size() {
        return bounds.size() / 2;
    }
}
