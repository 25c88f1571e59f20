package io.capstan.storage.log;

import io.capstan.kernel.port.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Recovers a log from its segments, batch by batch in their order, until the end or a torn tail.
///
/// An incomplete batch is corrupt if any later batch says that it was durable. Otherwise it is the
/// torn tail, and it is truncated with everything after it. The valid records of a corrupt batch
/// are kept. Three sources tell whose records are lost, and each of them may itself be damaged:
/// 1. The header of a corrupt record names its replica.
/// 2. The records of a replica are numbered, so its next record or checkpoint reveals a gap.
/// 3. A batch has a mask of the replicas with records in it and in the one before. A replica with a
///    bit there and no later record without a gap may have lost its last record, so it counts as
///    corrupt.
///
/// The checkpoints at the start of a segment restore the state of all replicas; after them only
/// missing entries matter.
final class LogReplay {
    private record MissingBatches(long batch, long mask) {}

    private final Disk disk;
    private final SegmentUsage segments = new SegmentUsage();
    private final TreeMap<ReplicaKey, ReplicaLog> replicas = new TreeMap<>();
    private final List<MissingBatches> missingBatches = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final RecordReplay records = new RecordReplay(replicas, segments);
    private final List<Long> files = new ArrayList<>();
    private final TreeSet<Long> unlinked = new TreeSet<>();
    private long lastBatch;
    private int chain;
    private long participants = -1;
    private long lostReplicas;
    private long highestClaim = -1;
    private long batches;
    private long truncatedBytes;
    private int damagedBatches;
    private long newestFile;
    private final TreeMap<Long, Long> limits = new TreeMap<>();
    private boolean begun;
    private boolean chainKnown;
    private boolean refinable;
    private long endSegment;
    private long endOffset;

    private LogReplay(Disk disk) {
        this.disk = disk;
    }

    static LogReplay of(Disk disk) {
        LogReplay replay = new LogReplay(disk);
        replay.run(false);
        if (replay.hasSegmentsBeforeGap()
                && replay.replicas.values().stream()
                        .anyMatch(log -> log.corruption().isPresent())) {
            long newestFile = replay.newestFile;
            replay = new LogReplay(disk);
            replay.run(true);
            replay.newestFile = newestFile;
        }
        for (long number : replay.unlinked) disk.delete(RecordLocation.segmentFile(number));
        return replay;
    }

    /// After a crash, deleted segments may be back. But if a replica lacks something, the gap may
    /// be a lost file, and the older ones the only copy of its entries.
    private boolean hasSegmentsBeforeGap() {
        return !files.isEmpty() && unlinked.lower(files.getFirst()) != null;
    }

    SegmentUsage segments() {
        return segments;
    }

    SortedMap<ReplicaKey, ReplicaLog> replicas() {
        return replicas;
    }

    long lastBatch() {
        return lastBatch;
    }

    int chain() {
        return chain;
    }

    long participants() {
        return participants;
    }

    /// See [SegmentHeader#lostReplicas].
    long lostReplicas() {
        return lostReplicas;
    }

    /// The highest number of any segment file, including deleted ones.
    long newestFile() {
        return newestFile;
    }

    RecoveryReport report() {
        return new RecoveryReport(
                segments.count(),
                batches,
                records.count(),
                truncatedBytes,
                damagedBatches,
                problems);
    }

    private void run(boolean bridgesGaps) {
        findFiles(bridgesGaps);
        for (long number : files)
            segments.open(number, Math.max(0, disk.size(RecordLocation.segmentFile(number))));
        BatchScanner scanner = new BatchScanner(disk, files);
        ScannedBatch batch = scanner.next();
        while (batch != null && process(batch)) batch = scanner.next();
        markSuspects();
    }

    // ---- files ------------------------------------------------------------------------------

    /// Finds the segments of the log by following the links back from the newest one.
    private void findFiles(boolean bridgesGaps) {
        TreeSet<Long> found = new TreeSet<>();
        for (String file : disk.files()) {
            long number = RecordLocation.segment(file);
            if (number > 0) found.add(number);
        }
        if (found.isEmpty()) return;
        newestFile = found.last();
        @Nullable Long number = found.last();
        while (number != null && found.contains(number)) {
            files.addFirst(number);
            @Nullable Long below = found.lower(number);
            number =
                    BatchScanner.readSegmentHeader(disk, number)
                            .map(SegmentHeader::previous)
                            .orElse(below == null ? 0 : below);
            if (bridgesGaps) number = found.floor(number);
        }
        found.removeAll(files);
        unlinked.addAll(found);
        long limit = Long.MAX_VALUE;
        for (long each : files.reversed()) {
            limits.put(each, limit);
            long first =
                    BatchScanner.readSegmentHeader(disk, each)
                            .map(SegmentHeader::firstBatch)
                            .orElse(limit);
            limit = Math.min(limit, first);
        }
    }

    // ---- batches ----------------------------------------------------------------------------

    /// Processes a batch; returns whether the log continues after it.
    private boolean process(ScannedBatch batch) {
        if (batch.number() >= limits.getOrDefault(batch.segment(), Long.MAX_VALUE)) return true;
        if (!begun) begin(batch);
        if (batch.number() <= lastBatch) return true;
        boolean next = batch.number() == lastBatch + 1;
        boolean linked = !next || !chainKnown || previousChain(batch) == chain;
        if (next && linked && batch.isWhole()) {
            accept(batch);
            return true;
        }
        if (highestClaim < 0) highestClaim = BatchScanner.highestDurableClaim(disk, files, batch);
        if ((linked ? lastBatch + 1 : lastBatch) > highestClaim) {
            truncateTail(batch);
            return false;
        }
        if (!next) recordMissing(batch.number() - 1, batch.number() - 1 == lastBatch + 1, batch);
        if (!linked) recordMissing(lastBatch, true, batch);
        if (batch.isWhole()) accept(batch);
        else if (batch.number() > highestClaim) {
            truncateTail(batch);
            return false;
        } else replayDamaged(batch);
        return true;
    }

    private void begin(ScannedBatch batch) {
        begun = true;
        lastBatch = batch.number() - 1;
        chainKnown = false;
        if (batch.segmentHeader().isPresent() || batch.number() == 1) return;
        // A crash before the very first sync may leave a part of batch 3, and nothing of 1 and 2.
        // That is a torn tail like any other: no header says that something was durable.
        if (files.size() == 1 && BatchScanner.highestDurableClaim(disk, files, batch) == 0)
            lastBatch = 0;
        else missingBatches.add(new MissingBatches(lastBatch, -1));
    }

    private int previousChain(ScannedBatch batch) {
        return batch.header().map(BatchHeader::previousChain).orElse(chain);
    }

    private void accept(ScannedBatch batch) {
        narrowMissing(batch);
        replay(batch);
        if (batch.segmentHeader().isPresent()) checkpointRead(batch.segmentHeader().get());
        batches++;
        batchProcessed(batch);
    }

    /// A valid segment header lists every replica that existed, so no other replica can have lost
    /// anything before it.
    private void checkpointRead(SegmentHeader opening) {
        missingBatches.clear();
        lostReplicas = opening.lostReplicas();
    }

    private void replayDamaged(ScannedBatch batch) {
        problems.add("batch " + batch.number() + " was durable but is damaged");
        damagedBatches++;
        narrowMissing(batch);
        replay(batch);
        for (ScannedRecord.Corrupt record : batch.corruptRecords())
            records.recordCorrupt(record.shard(), record.replica(), batch.number());
        if (!batch.ownersAreKnown())
            missingBatches.add(
                    new MissingBatches(
                            batch.number(),
                            batch.header().map(BatchHeader::participants).orElse(-1L)));
        batchProcessed(batch);
    }

    /// Records that the batches up to `upTo` are missing. If only one is missing, the next batch
    /// tells who had records in it.
    private void recordMissing(long upTo, boolean one, ScannedBatch next) {
        problems.add("batches up to " + upTo + " were durable but are missing");
        damagedBatches++;
        long mask = next.header().map(BatchHeader::previousParticipants).orElse(-1L);
        missingBatches.add(new MissingBatches(upTo, one ? mask : -1));
    }

    /// If the header of a batch was lost, the next batch's header tells who had records in it.
    private void narrowMissing(ScannedBatch batch) {
        if (missingBatches.isEmpty() || batch.header().isEmpty()) return;
        MissingBatches last = missingBatches.getLast();
        if (last.batch() == batch.number() - 1 && last.batch() == lastBatch && refinable)
            missingBatches.set(
                    missingBatches.size() - 1,
                    new MissingBatches(
                            last.batch(),
                            last.mask() & batch.header().get().previousParticipants()));
    }

    private void replay(ScannedBatch batch) {
        for (ScannedRecord.Valid record : batch.validRecords())
            records.replay(record, batch.segment(), batch.number());
    }

    private void batchProcessed(ScannedBatch batch) {
        lastBatch = batch.number();
        chainKnown = batch.header().isPresent();
        refinable = batch.header().isEmpty();
        chain = batch.header().map(BatchHeader::chain).orElse(0);
        participants = batch.header().map(BatchHeader::participants).orElse(-1L);
        endSegment = batch.segment();
        endOffset = batch.end();
    }

    /// Truncates everything after the last valid batch; it was written but never durable.
    private void truncateTail(ScannedBatch batch) {
        // The zeros that a disk writes ahead of the log are no batch.
        if (!isZeros(batch))
            problems.add("batch " + batch.number() + " is incomplete and was never durable");
        for (long number : List.copyOf(files)) {
            if (number < endSegment) continue;
            long size = Math.max(0, disk.size(RecordLocation.segmentFile(number)));
            if (number == endSegment) {
                truncatedBytes += size - endOffset;
                disk.truncate(RecordLocation.segmentFile(number), endOffset);
                segments.setBytes(number, endOffset);
            } else {
                truncatedBytes += size;
                disk.delete(RecordLocation.segmentFile(number));
                segments.remove(number);
                files.remove(number);
            }
        }
    }

    private boolean isZeros(ScannedBatch batch) {
        for (long at = batch.start(); at < batch.end(); at += Fragment.BLOCK)
            for (byte each :
                    disk.read(RecordLocation.segmentFile(batch.segment()), at, Fragment.BLOCK)
                            .toArray()) if (each != 0) return false;
        return true;
    }

    private void markSuspects() {
        records.finish();
        for (ReplicaLog log : replicas.values()) {
            if (log.isClosed()) continue;

            long bit = BatchHeader.bit(log.key().shard(), log.key().replica());
            for (MissingBatches hole : missingBatches)
                if ((hole.mask() & bit) != 0 && log.lastBatchWithoutGap() <= hole.batch())
                    log.markCorrupt(
                            "its last records may have been in the damaged batch " + hole.batch());
            log.checkForMissingEntries();
        }
        for (MissingBatches hole : missingBatches) lostReplicas |= hole.mask();
    }
}
