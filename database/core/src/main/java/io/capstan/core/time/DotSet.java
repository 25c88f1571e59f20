package io.capstan.core.time;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// An exact set of events, stored as intervals of numbers for each writer. Comparing two replicas'
/// sets takes time proportional to the number of intervals, not of events.
///
/// Invariant: the intervals of a writer are ascending, disjoint and not adjacent.
///
/// It behaves like any set: [#addAll] is union, [#minus] is difference, and equal sets are equal
/// values.
///
/// Almeida, Shoker, Baquero, "Delta State Replicated Data Types" (2018), section 7, calls it a
/// causal context; Cassandra's CEP-45 logs mutations by such offsets.
public final class DotSet {
    /// The numbers `first` to `last`, both included.
    public record Interval(long first, long last) {
        public Interval {
            Invariant.check(first > 0 && first <= last, "numbers %s..%s", first, last);
        }

        public long count() {
            return last - first + 1;
        }

        @Override
        public String toString() {
            return first == last ? Long.toString(first) : first + "-" + last;
        }
    }

    private final TreeMap<WriterIncarnation, TreeMap<Long, Long>> known = new TreeMap<>();
    private long count;

    /// Returns whether the set changed.
    public boolean add(Dot dot) {
        return add(dot.writer(), new Interval(dot.number(), dot.number()));
    }

    /// Returns whether the set changed.
    public boolean add(WriterIncarnation origin, Interval more) {
        TreeMap<Long, Long> intervals = known.computeIfAbsent(origin, o -> new TreeMap<>());
        long first = more.first();
        long last = more.last();
        Map.Entry<Long, Long> before = intervals.floorEntry(first);
        if (before != null && before.getValue() >= last) return false;
        if (before != null && before.getValue() >= first - 1) first = before.getKey();
        Map.Entry<Long, Long> reached = intervals.floorEntry(last + 1);
        if (reached != null) last = Math.max(last, reached.getValue());
        NavigableMap<Long, Long> swallowed = intervals.subMap(first, true, last, true);
        for (Map.Entry<Long, Long> each : swallowed.entrySet())
            count -= each.getValue() - each.getKey() + 1;
        swallowed.clear();
        intervals.put(first, last);
        count += last - first + 1;
        return true;
    }

    public void addAll(DotSet other) {
        for (Map.Entry<WriterIncarnation, List<Interval>> each : other.intervals().entrySet())
            for (Interval interval : each.getValue()) add(each.getKey(), interval);
    }

    public void remove(Dot dot) {
        TreeMap<Long, Long> intervals = known.get(dot.writer());
        if (intervals == null) return;
        Map.Entry<Long, Long> around = intervals.floorEntry(dot.number());
        if (around == null || around.getValue() < dot.number()) return;
        count--;
        intervals.remove(around.getKey());
        if (around.getKey() < dot.number()) intervals.put(around.getKey(), dot.number() - 1);
        if (around.getValue() > dot.number()) intervals.put(dot.number() + 1, around.getValue());
        if (intervals.isEmpty()) known.remove(dot.writer());
    }

    public boolean contains(Dot dot) {
        TreeMap<Long, Long> intervals = known.get(dot.writer());
        Map.Entry<Long, Long> around =
                intervals == null ? null : intervals.floorEntry(dot.number());
        return around != null && around.getValue() >= dot.number();
    }

    /// The number up to which all events of this writer are known; 0 if its first event is unknown.
    public long contiguous(WriterIncarnation origin) {
        TreeMap<Long, Long> intervals = known.get(origin);
        if (intervals == null) return 0;
        Long last = intervals.get(1L);
        return last == null ? 0 : last;
    }

    /// The highest known number of this writer; 0 if none is known.
    public long last(WriterIncarnation origin) {
        TreeMap<Long, Long> intervals = known.get(origin);
        return intervals == null ? 0 : intervals.lastEntry().getValue();
    }

    /// [#contiguous] for every writer whose first event is known.
    public VectorClock contiguous() {
        TreeMap<WriterIncarnation, Long> counts = new TreeMap<>();
        for (WriterIncarnation origin : known.keySet()) counts.put(origin, contiguous(origin));
        return new VectorClock(counts);
    }

    /// The same for all incarnations of one replica.
    public VectorClock contiguous(ReplicaId replica) {
        TreeMap<WriterIncarnation, Long> counts = new TreeMap<>();
        for (WriterIncarnation origin : known.tailMap(new WriterIncarnation(replica, 1)).keySet()) {
            if (!origin.replica().equals(replica)) break;
            counts.put(origin, contiguous(origin));
        }
        return new VectorClock(counts);
    }

    /// The events in this set that are not in `other`.
    public DotSet minus(DotSet other) {
        DotSet rest = new DotSet();
        for (Map.Entry<WriterIncarnation, List<Interval>> each : intervals().entrySet()) {
            NavigableMap<Long, Long> theirs =
                    other.known.getOrDefault(each.getKey(), new TreeMap<>());
            for (Interval ours : each.getValue()) rest.addGaps(each.getKey(), ours, theirs);
        }
        return rest;
    }

    private void addGaps(WriterIncarnation origin, Interval ours, NavigableMap<Long, Long> theirs) {
        long next = ours.first();
        Map.Entry<Long, Long> around = theirs.floorEntry(next);
        if (around == null) around = theirs.higherEntry(next);
        for (;
                around != null && around.getKey() <= ours.last();
                around = theirs.higherEntry(around.getKey())) {
            if (around.getKey() > next) add(origin, new Interval(next, around.getKey() - 1));
            next = Math.max(next, around.getValue() + 1);
        }
        if (next <= ours.last()) add(origin, new Interval(next, ours.last()));
    }

    /// The first `limit` events, ascending.
    public List<Dot> first(int limit) {
        List<Dot> dots = new ArrayList<>();
        for (Map.Entry<WriterIncarnation, TreeMap<Long, Long>> each : known.entrySet())
            for (Map.Entry<Long, Long> interval : each.getValue().entrySet())
                for (long n = interval.getKey(); n <= interval.getValue(); n++) {
                    if (dots.size() == limit) return dots;
                    dots.add(new Dot(each.getKey(), n));
                }
        return dots;
    }

    public boolean isEmpty() {
        return known.isEmpty();
    }

    /// How many events are known.
    public long count() {
        return count;
    }

    /// The intervals of each writer, ascending.
    public SortedMap<WriterIncarnation, List<Interval>> intervals() {
        TreeMap<WriterIncarnation, List<Interval>> all = new TreeMap<>();
        for (Map.Entry<WriterIncarnation, TreeMap<Long, Long>> each : known.entrySet()) {
            List<Interval> of = new ArrayList<>(each.getValue().size());
            each.getValue().forEach((first, last) -> of.add(new Interval(first, last)));
            all.put(each.getKey(), Collections.unmodifiableList(of));
        }
        return all;
    }

    public DotSet copy() {
        DotSet copy = new DotSet();
        known.forEach((origin, intervals) -> copy.known.put(origin, new TreeMap<>(intervals)));
        copy.count = count;
        return copy;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DotSet that && known.equals(that.known);
    }

    @Override
    public int hashCode() {
        return known.hashCode();
    }

    @Override
    public String toString() {
        return intervals().toString();
    }
}
