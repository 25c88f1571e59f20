package io.capstan.core.crdt;

import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a row remembers of an update, to recognise further copies of it.
///
/// @param copies the events in which coordinators applied it
/// @param increments what each copy added to counters
/// @param keepUntilMillis no coordinator accepts it later, and no later event depends on the record
/// @param lastRetried what its client has told with it ([UpdateRetries])
/// @param appliedMillis when the first copy was applied; 0 if that is not known
record UpdateRecord(
        SortedSet<Dot> copies,
        SortedMap<Place, Increment> increments,
        long keepUntilMillis,
        long lastRetried,
        long appliedMillis) {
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
                Math.max(keepUntilMillis, other.keepUntilMillis),
                Math.max(lastRetried, other.lastRetried),
                Math.min(appliedMillis, other.appliedMillis));
    }

    boolean isDuplicated() {
        return copies.size() > 1;
    }

    /// Its copies and their corrections.
    VectorClock events() {
        VectorClock events = VectorClock.EMPTY;
        for (Dot copy : copies) events = events.with(copy);
        for (Increment increment : increments.values())
            for (Dot correction : increment.corrections.keySet()) events = events.with(correction);
        return events;
    }

    UpdateRecord keptUntil(long millis) {
        return new UpdateRecord(
                copies, increments, Math.max(keepUntilMillis, millis), lastRetried, appliedMillis);
    }

    UpdateRecord withCorrection(Place place, Dot dot, long times) {
        TreeMap<Dot, Long> correction = new TreeMap<>();
        correction.put(dot, times);
        TreeMap<Place, Increment> corrected = new TreeMap<>(increments);
        corrected.merge(place, new Increment(0, correction), Increment::join);
        return new UpdateRecord(copies, corrected, keepUntilMillis, lastRetried, appliedMillis);
    }
}
