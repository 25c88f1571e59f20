package io.capstan.core.time;

import io.capstan.core.Invariant;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The number of known events of each writer. Represents the happened-before relation exactly, as a
/// value.
///
/// A writer without an entry counts 0. Entries of 0 are removed, so equal clocks are equal values.
///
/// Laws
/// 1. [#covers] is a partial order: reflexive, antisymmetric, transitive.
/// 2. [#merge] is the least upper bound of that order: commutative, associative, idempotent.
/// 3. [#increment] returns a clock that covers this one and is not covered by it.
///
/// Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering" (1988);
/// Mattern, "Virtual Time and Global States of Distributed Systems" (1989).
public record VectorClock(SortedMap<WriterIncarnation, Long> counts) {
    public static final VectorClock EMPTY = new VectorClock(new TreeMap<>());

    public VectorClock {
        TreeMap<WriterIncarnation, Long> kept = new TreeMap<>(counts);
        kept.values().removeIf(count -> count == 0);
        for (long count : kept.values())
            Invariant.check(count > 0, "a count of %s among %s", count, kept.size());
        counts = Collections.unmodifiableSortedMap(kept);
    }

    /// The order of two clocks.
    public enum Order {
        BEFORE,
        EQUAL,
        AFTER,
        CONCURRENT
    }

    public long count(WriterIncarnation origin) {
        return counts.getOrDefault(origin, 0L);
    }

    /// The clock after one more event of the writer.
    public VectorClock increment(WriterIncarnation origin) {
        TreeMap<WriterIncarnation, Long> next = new TreeMap<>(counts);
        next.merge(origin, 1L, Long::sum);
        return new VectorClock(next);
    }

    /// The clock that also includes the event and all earlier ones of its writer.
    public VectorClock with(Dot event) {
        if (count(event.writer()) >= event.number()) return this;
        TreeMap<WriterIncarnation, Long> next = new TreeMap<>(counts);
        next.put(event.writer(), event.number());
        return new VectorClock(next);
    }

    /// The clock that includes everything in either clock.
    public VectorClock merge(VectorClock other) {
        TreeMap<WriterIncarnation, Long> both = new TreeMap<>(counts);
        other.counts.forEach((origin, count) -> both.merge(origin, count, Math::max));
        return new VectorClock(both);
    }

    /// Whether this clock includes everything in `other`.
    public boolean covers(VectorClock other) {
        for (Map.Entry<WriterIncarnation, Long> count : other.counts.entrySet())
            if (count(count.getKey()) < count.getValue()) return false;
        return true;
    }

    public Order compare(VectorClock other) {
        boolean here = covers(other);
        boolean there = other.covers(this);
        if (here && there) return Order.EQUAL;
        if (here) return Order.AFTER;
        return there ? Order.BEFORE : Order.CONCURRENT;
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
