package io.capstan.storage.log;

import java.util.Map;
import java.util.TreeMap;

/// The segments of the log and how many live entries each of them has. A segment without live
/// entries can be deleted, the oldest first.
final class SegmentUsage {
    /// The state of one segment.
    private static final class Segment {
        private long bytes;
        private long live;
    }

    private final TreeMap<Long, Segment> byNumber = new TreeMap<>();
    private long retainedBytes;
    private long lastNumber;
    private Segment last = new Segment();

    void open(long number, long bytes) {
        last = byNumber.computeIfAbsent(number, _ -> new Segment());
        last.bytes = bytes;
        lastNumber = number;
    }

    void setBytes(long number, long bytes) {
        of(number).bytes = bytes;
    }

    void remove(long number) {
        byNumber.remove(number);
    }

    int count() {
        return byNumber.size();
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    long oldest() {
        return byNumber.firstKey();
    }

    long newest() {
        return byNumber.lastKey();
    }

    long bytes() {
        long sum = 0;
        for (Segment segment : byNumber.values()) sum += segment.bytes;
        return sum;
    }

    /// The weight of the entries that their replicas have not compacted.
    long retainedBytes() {
        return retainedBytes;
    }

    void addRetainedBytes(long bytes) {
        retainedBytes += bytes;
    }

    void entryAdded(long place) {
        if (place != RecordLocation.NOWHERE) of(RecordLocation.segment(place)).live++;
    }

    void entryRemoved(long place) {
        if (place != RecordLocation.NOWHERE) of(RecordLocation.segment(place)).live--;
    }

    /// The lowest segment with a live entry, or `end` if none below it has one.
    long firstWithEntries(long end) {
        for (Map.Entry<Long, Segment> each : byNumber.entrySet())
            if (each.getKey() >= end || each.getValue().live > 0)
                return Math.min(end, each.getKey());
        return end;
    }

    private Segment of(long number) {
        if (number == lastNumber) return last;
        return byNumber.computeIfAbsent(number, _ -> new Segment());
    }
}
