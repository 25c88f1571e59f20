package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import java.util.SortedMap;

/// Adds records to the batch of the current turn and writes the batch to the newest segment, or to
/// a new one if that segment is full.
///
/// Invariants
/// 1. Batches are numbered without gaps. Tickets rise by one with each record.
/// 2. A segment starts with a checkpoint of everything except the entries, so that older segments
///    can be deleted.
/// 3. A new segment is started only once the one before it is durable. A crash may lose the names
///    of new files in any order. So it can lose only the newest segment, and the links from there
///    back to the durable ones remain intact. While the device does not respond, the current
///    segment may exceed its size limit.
/// 4. Nothing is written after a failure.
final class BatchWriter {
    private final Disk disk;
    private final LogOptions options;
    private final SegmentUsage segments;
    private final SortedMap<ReplicaKey, ReplicaLog> replicas;
    private final DiskReserve reserve;
    private final SyncTracker syncs;
    private final BatchBuffer batch = new BatchBuffer();
    private final WireWriter scratch = new WireWriter(1024);
    private long lostReplicas;
    private boolean begun;
    private boolean failed;
    private long segment;
    private long previousSegment;
    private long segmentEnd = Long.MAX_VALUE;
    private long firstBatch;
    private long batchNumber;
    private int chain;
    private long participants;
    private long ticket;

    BatchWriter(
            Disk disk,
            LogOptions options,
            LogReplay replayed,
            DiskReserve reserve,
            SyncTracker syncs) {
        this.disk = disk;
        this.options = options;
        this.reserve = reserve;
        this.syncs = syncs;
        segments = replayed.segments();
        replicas = replayed.replicas();
        lostReplicas = replayed.lostReplicas();
        segment = replayed.newestFile();
        batchNumber = replayed.lastBatch();
        chain = replayed.chain();
        participants = replayed.participants();
    }

    /// Adds a record of a replica to the batch and returns its location.
    long put(ReplicaLog log, LogRecordKind kind, Bytes body) {
        begin();
        ticket++;
        ReplicaKey key = log.key();
        long offset = batch.add(kind, key.shard(), key.replica(), log.nextCount(), body);
        return RecordLocation.of(segment, offset);
    }

    /// Adds a record of the log itself to the batch.
    void putLogRecord(LogRecordKind kind, Bytes body) {
        begin();
        ticket++;
        batch.add(kind, 0, 0, 0, body);
    }

    /// Starts a batch if there is none, and a new segment if one is due.
    void begin() {
        Invariant.check(!failed, "the log's device failed at batch %s", batchNumber);
        if (begun) return;
        begun = true;
        boolean roll = segmentEnd >= options.segmentBytes() && syncs.durableBatch() >= firstBatch;
        if (roll) finishSegment();
        batchNumber++;
        batch.begin(batchNumber, segmentEnd, chain);
        if (roll) openSegment();
    }

    private void finishSegment() {
        syncs.finishSegment();
        previousSegment = segments.isEmpty() ? 0 : segments.newest();
        segment++;
        segmentEnd = 0;
        segments.open(segment, 0);
    }

    private void openSegment() {
        firstBatch = batchNumber;
        scratch.clear();
        new SegmentHeader(segment, batchNumber, previousSegment, lostReplicas, replicas.size())
                .write(scratch);
        putLogRecord(LogRecordKind.SEGMENT, scratch.view(0));
        for (ReplicaLog log : replicas.values()) {
            scratch.clear();
            log.checkpoint().write(scratch);
            ReplicaKey key = log.key();
            batch.add(
                    LogRecordKind.CHECKPOINT,
                    key.shard(),
                    key.replica(),
                    log.count(),
                    scratch.view(0));
            log.baseWritten();
        }
    }

    /// Writes the batch and starts or schedules its sync.
    FlushResult write() {
        Bytes bytes = batch.finish(syncs.durableBatch(), chain, participants);
        Disk.WriteResult written =
                disk.write(RecordLocation.segmentFile(segment), segmentEnd, bytes);
        boolean released = false;
        if (written == Disk.WriteResult.FULL && reserve.release()) {
            released = true;
            written = disk.write(RecordLocation.segmentFile(segment), segmentEnd, bytes);
        }
        return switch (written) {
            case DONE -> {
                done(bytes.length());
                yield released || !reserve.isHeld()
                        ? FlushResult.WRITTEN_INTO_RESERVE
                        : FlushResult.WRITTEN;
            }
            case FULL -> FlushResult.FULL;
            case FAILED -> {
                failed = true;
                yield FlushResult.FAILED;
            }
        };
    }

    private void done(int bytes) {
        begun = false;
        chain = batch.chain();
        participants = batch.participants();
        segmentEnd += bytes;
        segments.setBytes(segment, segmentEnd);
        syncs.written(segment, ticket, batchNumber);
    }

    /// Whether there is a batch that has not been written yet.
    boolean hasBegun() {
        return begun;
    }

    int bufferedBytes() {
        return begun ? batch.size() : 0;
    }

    /// The ticket of the last record added.
    long lastTicket() {
        return ticket;
    }

    long currentSegment() {
        return segment;
    }

    long lostReplicas() {
        return lostReplicas;
    }

    /// The header of the next segment records it.
    void forgetLostReplicas() {
        if (lostReplicas == 0) return;
        lostReplicas = 0;
        begin();
    }

    void fail() {
        failed = true;
    }

    boolean hasFailed() {
        return failed;
    }
}
