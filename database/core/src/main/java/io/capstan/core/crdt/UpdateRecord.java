package io.capstan.core.crdt;

import io.capstan.core.time.Dot;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a row remembers of an update, to recognise further copies of it.
///
/// @param copies the events in which coordinators applied it
/// @param increments what each copy added to counters
/// @param steps how many places it changed
/// @param millis when it was applied; never before it began
/// @param keepUntilMillis the time after which no coordinator accepts it
/// @param pauseBefore milliseconds since the same coordinator applied the client's previous update
///   of the row; [#NO_NEIGHBOUR] if it did not
/// @param pauseAfter the same, until the client's next update
record UpdateRecord(
        SortedSet<Dot> copies,
        SortedMap<Place, Increment> increments,
        int steps,
        long millis,
        long keepUntilMillis,
        int pauseBefore,
        int pauseAfter) {
    static final int NO_NEIGHBOUR = 1 << 20;

    /// @param corrections events that counted the amount so many more times (mostly -1), to make up
    ///   for copies
    record Increment(long amount, SortedMap<Dot, Long> corrections) {
        Increment join(Increment other) {
            TreeMap<Dot, Long> all = new TreeMap<>(corrections);
            all.putAll(other.corrections);
            return new Increment(amount, all);
        }
    }

    UpdateRecord join(UpdateRecord other) {
        if (equals(other)) return this;
        TreeSet<Dot> allCopies = new TreeSet<>(copies);
        allCopies.addAll(other.copies);
        TreeMap<Place, Increment> allIncrements = new TreeMap<>(increments);
        other.increments.forEach(
                (place, each) -> allIncrements.merge(place, each, Increment::join));
        return new UpdateRecord(
                allCopies,
                allIncrements,
                Math.max(steps, other.steps),
                Math.max(millis, other.millis),
                Math.max(keepUntilMillis, other.keepUntilMillis),
                Math.max(pauseBefore, other.pauseBefore),
                Math.min(pauseAfter, other.pauseAfter));
    }

    boolean isDuplicated() {
        return copies.size() > 1;
    }

    /// A retry follows a timeout or a change of the coordinator. So the longer the pauses around an
    /// update, the likelier it has another copy.
    int suspicion() {
        return isDuplicated() ? Integer.MAX_VALUE : Math.max(pauseBefore, pauseAfter);
    }

    UpdateRecord followedAfter(int pause) {
        return new UpdateRecord(
                copies, increments, steps, millis, keepUntilMillis, pauseBefore, pause);
    }

    UpdateRecord withCorrection(Place place, Dot dot, long times, long keepUntil) {
        TreeMap<Dot, Long> correction = new TreeMap<>();
        correction.put(dot, times);
        TreeMap<Place, Increment> corrected = new TreeMap<>(increments);
        corrected.merge(place, new Increment(0, correction), Increment::join);
        return new UpdateRecord(
                copies, corrected, steps, millis, keepUntil, pauseBefore, pauseAfter);
    }

    /// Its bytes, with those of the additions that it has replaced.
    int weight() {
        int weight = 48 + 32 * steps;
        for (Place place : increments.keySet())
            if (!place.path().isEmpty()) weight += place.weight();
        return weight;
    }
}
