package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Calculates with lists of ranges that ascend and do not overlap.
public final class KeyRanges {
    private KeyRanges() {}

    /// From the start of the first to the end of the last.
    public static KeyRange span(List<KeyRange> ranges) {
        return new KeyRange(ranges.getFirst().from(), ranges.getLast().until());
    }

    public static boolean ascend(List<KeyRange> ranges) {
        for (int i = 1; i < ranges.size(); i++)
            if (!endsBy(ranges.get(i - 1), ranges.get(i).from())) return false;
        return true;
    }

    /// The keys of any ranges, as such a list.
    public static List<KeyRange> union(List<KeyRange> ranges) {
        List<KeyRange> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(KeyRange::from));
        List<KeyRange> united = new ArrayList<>();
        for (KeyRange next : sorted) {
            if (united.isEmpty() || !reaches(united.getLast(), next.from())) united.add(next);
            else if (next.until().isEmpty() || !reaches(united.getLast(), next.until()))
                united.add(new KeyRange(united.removeLast().from(), next.until()));
        }
        return united;
    }

    public static List<KeyRange> within(List<KeyRange> ranges, KeyRange bounds) {
        List<KeyRange> rest = from(ranges, bounds.from());
        return bounds.until().isEmpty() ? rest : before(rest, bounds.until());
    }

    /// Their keys from this one on.
    public static List<KeyRange> from(List<KeyRange> ranges, Bytes key) {
        List<KeyRange> rest = new ArrayList<>();
        for (KeyRange range : ranges) {
            if (range.contains(key)) rest.add(new KeyRange(key, range.until()));
            else if (!endsBy(range, key)) rest.add(range);
        }
        return rest;
    }

    /// Their keys before this one.
    public static List<KeyRange> before(List<KeyRange> ranges, Bytes key) {
        List<KeyRange> first = new ArrayList<>();
        for (KeyRange range : ranges) {
            if (endsBy(range, key)) first.add(range);
            else if (range.from().compareTo(key) < 0) first.add(new KeyRange(range.from(), key));
        }
        return first;
    }

    private static boolean endsBy(KeyRange range, Bytes key) {
        return !range.until().isEmpty() && range.until().compareTo(key) <= 0;
    }

    private static boolean reaches(KeyRange range, Bytes key) {
        return range.until().isEmpty() || range.until().compareTo(key) >= 0;
    }
}
