package io.capstan.storage.log;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Deletes old segments, the oldest first. It rewrites the entries that are still needed, writes a
/// record that says so, and deletes the file once that record is durable.
///
/// Entries that only wait for a flush of the store are not rewritten, because a flush frees them
/// more cheaply. Above twice the segment limit they are rewritten anyway.
final class SegmentGc {
    private final NodeLog log;
    private final SegmentUsage segments;
    private final EntryReader reader;
    private final LogOptions options;
    private long trimTicket;
    private long trimTo;

    /// The progress of the scan for entries in segment `scannedSegment`.
    private long scannedSegment;

    private @Nullable ReplicaKey scannedReplica;
    private long scannedIndex;
    private boolean exhausted;
    private int exhaustedCount;

    SegmentGc(NodeLog log, SegmentUsage segments, EntryReader reader, LogOptions options) {
        this.log = log;
        this.segments = segments;
        this.reader = reader;
        this.options = options;
    }

    /// Some entries may have become removable, so look again.
    void reconsider() {
        exhausted = false;
        scannedReplica = null;
    }

    boolean isDue() {
        if (trimTicket != 0 || segments.count() < 2) return false;
        return firstNeeded() > segments.oldest() || needsRewrite();
    }

    /// The limit of the options, or more if the replicas retain so much that rewriting would free
    /// less than a third. Otherwise it would copy the same entries round and round. The oldest and
    /// the newest segment are only partly used.
    long maxSegments() {
        long needed = segments.retainedBytes() * 3 / 2 / options.segmentBytes() + 2;
        return Math.max(options.maxSegments(), needed);
    }

    private boolean needsRewrite() {
        boolean stuck = exhausted && exhaustedCount == segments.count();
        return segments.count() > maxSegments() && !stuck;
    }

    private long firstNeeded() {
        return segments.firstWithEntries(log.currentSegment());
    }

    /// Does a limited part of the work. Its records go into the batch that is about to be written.
    void runStep(boolean mayMove) {
        if (trimTicket != 0 || segments.count() < 2) return;
        if (mayMove && needsRewrite()) rewriteOldest();
        long needed = firstNeeded();
        if (needed <= segments.oldest()) return;
        trimTo = needed;
        trimTicket = log.writeTrimRecord(needed);
    }

    void recordsDurable(long ticket) {
        if (trimTicket == 0 || ticket < trimTicket) return;
        log.deleteBelow(trimTo);
        trimTicket = 0;
        reconsider();
    }

    private void rewriteOldest() {
        long oldest = segments.oldest();
        if (scannedSegment != oldest || scannedReplica == null) {
            scannedSegment = oldest;
            scannedReplica = new ReplicaKey(0, 0);
            scannedIndex = 0;
        }
        int budget = options.moveBytes();
        for (Map.Entry<ReplicaKey, ReplicaLog> each :
                log.logs().tailMap(scannedReplica).entrySet()) {
            if (!each.getKey().equals(scannedReplica)) scannedIndex = 0;
            scannedReplica = each.getKey();
            budget = rewriteOldest(each.getValue(), budget);
            if (budget <= 0) return;
        }
        scannedReplica = null;
        exhausted = true;
        exhaustedCount = segments.count();
    }

    /// Returns the rest of the budget.
    private int rewriteOldest(ReplicaLog replica, int budget) {
        boolean patient = segments.count() <= 2 * maxSegments();

        if (patient && replica.corruption().isEmpty() && replica.waitsForStore()) return budget;
        EntryIndex entries = replica.entries();
        EntryReader.SegmentCursor cursor = reader.newCursor();
        int left = budget;
        for (long i = Math.max(scannedIndex, entries.first()); i < entries.end(); i++) {
            scannedIndex = i + 1;
            if (RecordLocation.segment(entries.location(i)) != scannedSegment) continue;
            int before = log.bufferedBytes();
            log.rewriteEntry(replica, i, cursor);
            left -= Math.max(1, log.bufferedBytes() - before);
            if (left <= 0) return left;
        }
        return left;
    }
}
