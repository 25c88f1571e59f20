package io.capstan.checker.set;

import io.capstan.checker.history.History;

/// What the reads of a set show about one element.
///
/// All times are events. The element is known from a completion on. A read counts by its
/// invocation, because it says nothing about the time before it began.
final class ElementHistory {
    static final int NEVER = -1;

    /// The state of an element at the end.
    enum ElementState {
        /// The latest reads find it.
        STABLE,
        /// It was known, but the latest reads do not find it.
        LOST,
        /// No read found it, or none that had to find it was made.
        NEVER_READ
    }

    final int add;
    int known = NEVER;
    int present = NEVER;
    int absent = NEVER;

    /// @param add the row of the first attempt to add it
    ElementHistory(int add) {
        this.add = add;
    }

    void acknowledged(int event) {
        if (known == NEVER) known = event;
    }

    void found(History history, int read) {
        acknowledged(history.completed(read));
        present = later(history, present, read);
    }

    void missed(History history, int read) {
        absent = later(history, absent, read);
    }

    private static int later(History history, int read, int other) {
        return read == NEVER || history.invoked(read) < history.invoked(other) ? other : read;
    }

    ElementState outcome(History history) {
        int seen = present == NEVER ? NEVER : history.invoked(present);
        int gone = absent == NEVER ? NEVER : history.invoked(absent);
        if (present != NEVER && gone < seen) {
            return ElementState.STABLE;
        }
        boolean lost = known != NEVER && absent != NEVER && gone > seen && gone > known;
        return lost ? ElementState.LOST : ElementState.NEVER_READ;
    }

    /// Whether the element is stable, but was missing from a read that began after it was known.
    boolean isStale(History history) {
        return outcome(history) == ElementState.STABLE
                && absent != NEVER
                && history.invoked(absent) > known;
    }

    /// The time in nanoseconds from when the element was known until it was found by all later
    /// reads or, if it was lost, by none; 0 without times.
    long latencyNanos(History history) {
        int until =
                switch (outcome(history)) {
                    case STABLE -> absent;
                    case LOST -> present;
                    case NEVER_READ -> NEVER;
                };
        if (until == NEVER || known == NEVER) return 0;
        int event = history.invoked(until);
        boolean timed = history.hasTime(event) && history.hasTime(known);
        return timed ? Math.max(0, history.time(event) + 1 - history.time(known)) : 0;
    }
}
