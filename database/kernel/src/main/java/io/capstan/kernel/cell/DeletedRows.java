package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Finds the latest of a partition's range deletions that has a row, without looking at each.
final class DeletedRows {
    static final int NONE = -1;

    /// An empty end is after all others.
    private static final Comparator<Bytes> BY_END =
            Comparator.comparing(Bytes::isEmpty).thenComparing(Comparator.naturalOrder());

    /// From each clustering key until the next one, the position of the deletion that counts.
    private final TreeMap<Bytes, Integer> latest = new TreeMap<>();

    /// Of deletions with equal timestamps the first counts.
    DeletedRows(List<Cell> ranges) {
        IntStream.range(0, ranges.size())
                .boxed()
                .sorted(
                        Comparator.<Integer>comparingLong(i -> ranges.get(i).timestamp())
                                .thenComparing(Comparator.reverseOrder()))
                .forEach(i -> cover(ranges.get(i).element(), ranges.get(i).value(), i));
    }

    private void cover(Bytes from, Bytes until, int position) {
        if (until.isEmpty()) {
            latest.tailMap(from).clear();
        } else {
            latest.put(until, positionFor(until));
            latest.subMap(from, until).clear();
        }
        latest.put(from, position);
    }

    int positionFor(Bytes clustering) {
        Map.Entry<Bytes, Integer> found = latest.floorEntry(clustering);
        return found == null ? NONE : found.getValue();
    }

    /// Removes each range that lies within another whose timestamp is not earlier. The ranges
    /// differ in their bounds, and end up in the order of a row's cells.
    static void removeNeedless(List<Cell> ranges) {
        List<Cell> outerFirst = new ArrayList<>(ranges);
        outerFirst.sort(
                Comparator.comparing(Cell::element).thenComparing(Cell::value, BY_END.reversed()));
        ranges.clear();
        // Of the ranges so far; the later their end, the earlier their timestamp.
        TreeMap<Bytes, Long> timestamps = new TreeMap<>(BY_END);
        for (Cell range : outerFirst) {
            Map.Entry<Bytes, Long> outer = timestamps.ceilingEntry(range.value());
            if (outer != null && outer.getValue() >= range.timestamp()) continue;
            NavigableMap<Bytes, Long> shorter = timestamps.headMap(range.value(), false);
            while (!shorter.isEmpty() && shorter.lastEntry().getValue() <= range.timestamp())
                shorter.pollLastEntry();
            timestamps.put(range.value(), range.timestamp());
            ranges.add(range);
        }
        ranges.sort(Cell::comparePlaces);
    }
}
