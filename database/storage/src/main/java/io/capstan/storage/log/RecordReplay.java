package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.wire.EntryCodec;
import java.util.SortedMap;
import java.util.TreeMap;

/// Applies recovered records to the replicas' logs. A record that does not fit the known state
/// shows that something before it is lost. The replica is then corrupt, and only a later checkpoint
/// can restore it. Its later records still count, because an only copy needs every entry that is
/// left.
final class RecordReplay {
    private final SortedMap<ReplicaKey, ReplicaLog> replicas;
    private final SegmentUsage segments;
    private long count;

    /// The lost records of each replica that no gap in its entries accounts for.
    private final SortedMap<ReplicaKey, Long> unexplained = new TreeMap<>();

    /// The last batch with a corrupt record of each replica.
    private final SortedMap<ReplicaKey, Long> corruptBatches = new TreeMap<>();

    RecordReplay(SortedMap<ReplicaKey, ReplicaLog> replicas, SegmentUsage segments) {
        this.replicas = replicas;
        this.segments = segments;
    }

    /// The number of records replayed.
    long count() {
        return count;
    }

    void replay(ScannedRecord.Valid record, long segment, long batch) {
        count++;
        if (record.shard() == 0) return;
        ReplicaLog log = log(record.shard(), record.replica());
        try {
            if (record.kind() == LogRecordKind.CHECKPOINT) {
                log.restoreFrom(ReplicaCheckpoint.read(new WireReader(record.body())));
                unexplained.remove(log.key());
                corruptBatches.remove(log.key());
            } else replayNext(log, record, segment);
            log.noGapBefore(batch);
        } catch (MalformedDataException e) {
            log.markCorrupt("a record cannot be read: " + e.getMessage());
        }
    }

    void recordCorrupt(long shard, long replica, long batch) {
        if (shard != 0) corruptBatches.put(log(shard, replica).key(), batch);
    }

    /// Marks the replicas that may have lost another record than an entry, such as a vote.
    void finish() {
        for (ReplicaLog log : replicas.values()) {
            long batch = corruptBatches.getOrDefault(log.key(), -1L);
            if (batch >= log.lastBatchWithoutGap())
                log.markCorrupt("a record in batch " + batch + " is corrupt");
            if (unexplained.getOrDefault(log.key(), 0L) != 0)
                log.markCorrupt("some of its records are lost");
        }
    }

    private ReplicaLog log(long shard, long replica) {
        return replicas.computeIfAbsent(
                new ReplicaKey(shard, replica), key -> new ReplicaLog(key, segments));
    }

    private void replayNext(ReplicaLog log, ScannedRecord.Valid record, long segment) {
        long lost = Integer.toUnsignedLong(record.count() - log.count() - 1);
        if (lost != 0) unexplained.merge(log.key(), lost, Long::sum);
        log.setCount(record.count());
        if (record.kind() == LogRecordKind.CLOSE) log.close();
        if (log.isClosed()) return;
        long place = RecordLocation.of(segment, record.offset());
        WireReader in = new WireReader(record.body());
        switch (record.kind()) {
            case ENTRY -> append(log, EntryCodec.INSTANCE.read(in), place);
            case MOVED -> move(log, EntryCodec.INSTANCE.read(in), place);
            case HARD_STATE -> log.hardState(Bytes.copyOf(record.body().toArray()));
            case TRUNCATE -> truncate(log, in.i64());
            case COMPACT -> compact(log, in.i64());
            case BASE -> rebase(log, in.i64(), in.i64());
            case RESET -> log.reset(in.i64(), in.i64());
            case BATCH, SEGMENT, CHECKPOINT, CLOSE, TRIM -> {}
        }
    }

    private void append(ReplicaLog log, Entry entry, long place) {
        if (entry.index() != log.lastIndex() + 1 || entry.term() < log.lastTerm())
            makeRoomFor(entry, log);
        log.append(entry, place, /* isWritten= */ true);
    }

    private void makeRoomFor(Entry entry, ReplicaLog log) {
        long missing = entry.index() - log.lastIndex() - 1;
        if (missing > 0
                && missing <= unexplained.getOrDefault(log.key(), 0L)
                && entry.term() >= log.lastTerm()) {
            unexplained.merge(log.key(), -missing, Long::sum);
            log.appendMissing(missing);
            return;
        }
        log.markCorrupt("entry " + entry + " follows " + log.lastTerm() + "/" + log.lastIndex());
        log.reset(entry.index() - 1, entry.term());
    }

    private void move(ReplicaLog log, Entry entry, long place) {
        if (entry.index() <= log.previousIndex() || log.termAt(entry.index()) != entry.term())
            return;
        log.move(entry, place, /* isWritten= */ true);
        if (entry.kind() == Entry.Kind.CONFIGURATION) log.configurationAt(entry.index());
    }

    private void truncate(ReplicaLog log, long from) {
        if (from > log.previousIndex()) log.truncate(from);
        else log.markCorrupt("truncated from " + from + " but compacted to " + log.previousIndex());
    }

    private void compact(ReplicaLog log, long upTo) {
        if (upTo <= log.lastIndex()) log.compact(upTo);
        else log.markCorrupt("compacted to " + upTo + " but the log ends at " + log.lastIndex());
    }

    private void rebase(ReplicaLog log, long index, long term) {
        if (index > log.lastIndex())
            log.markCorrupt("starts after " + index + " but ends at " + log.lastIndex());
        else log.removeUpTo(index, term);
        log.baseWritten();
    }
}
