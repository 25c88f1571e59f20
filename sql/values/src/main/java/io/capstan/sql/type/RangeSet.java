package io.capstan.sql.type;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// A value of a range type or a multirange type. Its ranges are ascending and neither overlap nor
/// touch. A value of a range type has one of them, or none if it is `empty`.
public record RangeSet(SqlType element, List<Range> ranges) {
    public RangeSet {
        ValueLimits.checkElements(ranges.size());
        ranges = List.copyOf(ranges);
    }

    /// The union of any ranges.
    public static RangeSet of(SqlType element, Collection<Range> ranges) {
        var sorted = new ArrayList<>(ranges);
        sorted.sort((a, b) -> a.lower().compare(element, b.lower()));
        var merged = new ArrayList<Range>();
        for (Range next : sorted) {
            RangeBound end = merged.isEmpty() ? null : merged.getLast().upper();
            if (end == null
                    || (end.compare(element, next.lower()) < 0
                            && !end.touches(element, next.lower()))) merged.add(next);
            else if (end.compare(element, next.upper()) < 0)
                merged.add(new Range(merged.removeLast().lower(), next.upper()));
        }
        return new RangeSet(element, merged);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public RangeBound lower() {
        return ranges.getFirst().lower();
    }

    public RangeBound upper() {
        return ranges.getLast().upper();
    }

    /// The smallest range that contains the set.
    public RangeSet span() {
        return isEmpty() ? this : only(new Range(lower(), upper()));
    }

    public RangeSet only(Range range) {
        return new RangeSet(element, List.of(range));
    }

    public RangeSet union(RangeSet other) {
        return of(element, Stream.concat(ranges.stream(), other.ranges.stream()).toList());
    }

    public RangeSet intersection(RangeSet other) {
        var common = new ArrayList<Range>();
        for (int i = 0, j = 0; i < ranges.size() && j < other.ranges.size(); ) {
            Range a = ranges.get(i);
            Range b = other.ranges.get(j);
            RangeBound lower = a.lower().compare(element, b.lower()) >= 0 ? a.lower() : b.lower();
            boolean endsFirst = a.upper().compare(element, b.upper()) <= 0;
            RangeBound upper = endsFirst ? a.upper() : b.upper();
            if (lower.compare(element, upper) <= 0) common.add(new Range(lower, upper));
            if (endsFirst) i++;
            else j++;
        }
        return new RangeSet(element, common);
    }

    public RangeSet minus(RangeSet other) {
        return intersection(other.complement());
    }

    public boolean contains(RangeSet other) {
        return other.minus(this).isEmpty();
    }

    public boolean containsValue(Object value) {
        var point = new RangeBound(value, true, true);
        for (Range range : ranges) {
            if (range.upper().compare(element, point) >= 0)
                return range.lower().compare(element, point) <= 0;
        }
        return false;
    }

    private RangeSet complement() {
        var gaps = new ArrayList<Range>();
        var start = new RangeBound(null, false, true);
        for (Range range : ranges) {
            if (range.lower().value() != null) gaps.add(new Range(start, range.lower().opposite()));
            start = range.upper().opposite();
        }
        if (isEmpty() || upper().value() != null)
            gaps.add(new Range(start, new RangeBound(null, false, false)));
        return new RangeSet(element, gaps);
    }
}
