package io.capstan.storage.log;

import io.capstan.kernel.port.Disk;
import java.util.ArrayDeque;
import java.util.TreeSet;

/// Tracks the syncs of the log that are in progress, and how far the log is durable.
///
/// Invariant: syncs may complete in any order, but a batch counts as durable only when all batches
/// before it are.
final class SyncTracker {
    /// The most syncs in progress at once. Batches written beyond that wait for the next sync,
    /// which then covers several batches.
    static final int MAX_SYNCS = 2;

    private record PendingSync(long ticket, long batch) {}

    private final Disk disk;
    private final ArrayDeque<PendingSync> pending = new ArrayDeque<>();
    private final TreeSet<Long> completed = new TreeSet<>();
    private long segment;
    private long writtenTicket;
    private long writtenBatch;
    private long durableTicket;
    private long durableBatch;
    private boolean syncNeeded;

    /// `lastBatch`: the last batch that recovery found; everything found is durable.
    SyncTracker(Disk disk, long lastBatch) {
        this.disk = disk;
        writtenBatch = lastBatch;
        durableBatch = lastBatch;
    }

    /// A batch was written to this segment; its last record has this ticket.
    void written(long inSegment, long ticket, long batch) {
        segment = inSegment;
        writtenTicket = ticket;
        writtenBatch = batch;
        syncNeeded = true;
        if (pending.size() < MAX_SYNCS) begin();
    }

    /// Nothing more is written to the current segment.
    void finishSegment() {
        if (syncNeeded) begin();
    }

    private void begin() {
        syncNeeded = false;
        pending.add(new PendingSync(writtenTicket, writtenBatch));
        disk.sync(RecordLocation.segmentFile(segment), writtenTicket);
    }

    /// The disk has completed the sync with this ticket. Returns false if no such sync was in
    /// progress.
    boolean completed(long ticket) {
        if (pending.stream().noneMatch(each -> each.ticket() == ticket)) return false;
        completed.add(ticket);
        while (!pending.isEmpty() && completed.remove(pending.element().ticket())) {
            PendingSync done = pending.remove();
            durableTicket = done.ticket();
            durableBatch = Math.max(durableBatch, done.batch());
        }
        if (syncNeeded && pending.size() < MAX_SYNCS) begin();
        return true;
    }

    /// Every record with a ticket up to this one is durable.
    long durableTicket() {
        return durableTicket;
    }

    /// Every batch up to this one is durable.
    long durableBatch() {
        return durableBatch;
    }
}
