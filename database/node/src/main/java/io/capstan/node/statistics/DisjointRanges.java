package io.capstan.node.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A set of keys as ascending ranges that do not touch, so that no key is counted twice.
record DisjointRanges(List<KeyRange> ranges) {

    /// An empty end comes after all keys.
    private static final Comparator<Bytes> ENDS =
            Comparator.comparing(Bytes::isEmpty).thenComparing(Comparator.naturalOrder());

    static DisjointRanges of(List<KeyRange> any) {
        List<KeyRange> united = new ArrayList<>();
        for (KeyRange next : any.stream().sorted(Comparator.comparing(KeyRange::from)).toList()) {
            if (united.isEmpty() || !reaches(united.getLast().until(), next.from()))
                united.add(next);
            else if (ENDS.compare(next.until(), united.getLast().until()) > 0)
                united.add(new KeyRange(united.removeLast().from(), next.until()));
        }
        return new DisjointRanges(united);
    }

    /// The parts that lie within the bounds.
    List<KeyRange> within(KeyRange bounds) {
        List<KeyRange> parts = new ArrayList<>();
        for (KeyRange range : ranges) {
            Bytes from = range.from().compareTo(bounds.from()) > 0 ? range.from() : bounds.from();
            Bytes until =
                    ENDS.compare(range.until(), bounds.until()) < 0
                            ? range.until()
                            : bounds.until();
            if (until.isEmpty() || from.compareTo(until) < 0) parts.add(new KeyRange(from, until));
        }
        return parts;
    }

    private static boolean reaches(Bytes end, Bytes key) {
        return end.isEmpty() || end.compareTo(key) >= 0;
    }
}
