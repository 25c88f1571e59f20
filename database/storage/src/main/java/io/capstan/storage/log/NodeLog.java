package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.wire.EntryCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The log of a node. It contains the records of all its replicas, with one batch per turn, so that
/// one sync serves many shards.
///
/// A turn appends records ([#append] only buffers), writes them once ([#flush]), and learns later
/// how far the log is durable ([#synced]). Entries can be read as soon as they are appended, and
/// while they are being rewritten: whatever is in no file yet is in memory.
///
/// Invariants
/// 1. Batches are numbered without gaps and become durable in that order; [#durableTicket] never
///    covers a record before all records before it.
/// 2. A batch is recovered as a whole or not at all, unless corruption has destroyed a part of it.
/// 3. A segment is deleted only after a durable record says that it is no longer needed.
/// 4. Nothing is written after a failed sync: the content of the device is then unknown, and a
///    later successful sync would prove nothing.
///
/// On 4: Rebello et al., "Can Applications Recover from fsync Failures?" (2020).
public final class NodeLog {
    private final Disk disk;
    private final LogOptions options;
    private final SegmentUsage segments;
    private final SortedMap<ReplicaKey, ReplicaLog> replicas;
    private final EntryReader reader;
    private final DiskReserve reserve;
    private final FreeSpace freeSpace;
    private final SegmentGc segmentGc;
    private final SyncTracker syncs;
    private final BatchWriter writer;
    private final EntryCache cache;
    private final WireWriter scratch = new WireWriter(1024);
    private final List<ReplicaLog> newlyCorrupt = new ArrayList<>();

    NodeLog(Disk disk, LogOptions options, LogReplay replayed) {
        this.disk = disk;
        this.options = options;
        segments = replayed.segments();
        replicas = replayed.replicas();

        reader = new EntryReader(disk);
        reserve = new DiskReserve(disk, options.reserveBytes());
        freeSpace = new FreeSpace(disk, options);
        segmentGc = new SegmentGc(this, segments, reader, options);
        syncs = new SyncTracker(disk, replayed.lastBatch());
        writer = new BatchWriter(disk, options, replayed, reserve, syncs);
        cache = new EntryCache(options.cacheBytes());
        reserve.acquire();
    }

    /// Recovers the log from the disk. This terminates whatever bytes the disk holds, and reports
    /// everything that may have been lost.
    public static LogRecovery recover(Disk disk, LogOptions options) {
        LogReplay replay = LogReplay.of(disk);
        return new LogRecovery(new NodeLog(disk, options, replay), replay.report());
    }

    /// Releases the reserved disk space until [#recover] reserves it again.
    public static void releaseReserve(Disk disk) {
        disk.delete(DiskReserve.FILE);
    }

    /// Whether the file is a segment. Recovery takes zeros at the end of one for a torn tail.
    public static boolean isSegment(String file) {
        return RecordLocation.segment(file) != 0;
    }

    /// The files of a folder that an earlier process may have left unsynced: all but the reserve
    /// and the older segments. The two newest segments are included, because [BatchWriter] starts a
    /// segment while the last sync of the previous one may still be pending.
    public static List<String> possiblyUnsynced(Collection<String> files) {
        List<String> segments =
                files.stream()
                        .filter(NodeLog::isSegment)
                        .sorted(Comparator.reverseOrder())
                        .toList();
        return files.stream()
                .filter(file -> segments.indexOf(file) < 2 && !file.equals(DiskReserve.FILE))
                .toList();
    }

    // ---- what is known ----------------------------------------------------------------------

    /// The log of a replica; empty if it never wrote anything.
    public Optional<ReplicaLog> replica(ShardId shard, ReplicaId replica) {
        return Optional.ofNullable(replicas.get(ReplicaKey.of(shard, replica)));
    }

    /// All replicas that have ever written, including closed ones, ordered by shard and replica.
    public Collection<ReplicaLog> replicas() {
        return Collections.unmodifiableCollection(replicas.values());
    }

    /// Whether this replica may have lost persisted data: either the log knows that its records are
    /// corrupt, or the log has lost records of unknown replicas and does not know this one. Such a
    /// replica must not take part under this id.
    public boolean mayHaveLostRecords(ShardId shard, ReplicaId replica) {
        return replica(shard, replica)
                .map(known -> known.corruption().isPresent())
                .orElse(
                        (writer.lostReplicas() & BatchHeader.bit(shard.value(), replica.value()))
                                != 0);
    }

    /// The caller knows that no replica has lost all its records, or closes those that have. Call
    /// it before the first write.
    public void trustUnknownReplicas() {
        writer.forgetLostReplicas();
    }

    /// The entries from `from` until `until` (exclusive): at most `maxBytes` by weight, but at
    /// least one.
    public EntryReadResult entries(
            ShardId shard, ReplicaId replica, long from, long until, int maxBytes) {
        ReplicaLog log = replicas.get(ReplicaKey.of(shard, replica));
        if (log == null) return new EntryReadResult.Missing("nothing was written yet");
        EntryReadResult read = reader.read(log, from, until, maxBytes);
        if (read instanceof EntryReadResult.Corrupt rot) log.markCorrupt(rot.reason());
        return read;
    }

    // ---- writing ----------------------------------------------------------------------------

    /// Buffers a record of a replica. It is durable once [#durableTicket] has reached the returned
    /// ticket.
    public long append(ShardId shard, ReplicaId replica, LogRecord record) {
        ReplicaLog log = open(shard, replica);
        writer.begin();
        switch (record) {
            case LogRecord.Append append -> appendEntries(log, append);
            case LogRecord.HardState state -> {
                writer.put(log, LogRecordKind.HARD_STATE, state.state());
                log.hardState(state.state());
            }
            case LogRecord.TruncateSuffix truncate -> {
                writer.put(log, LogRecordKind.TRUNCATE, number(truncate.from()));
                log.truncate(truncate.from());
            }
            case LogRecord.Compact compact -> {
                writer.put(log, LogRecordKind.COMPACT, number(compact.upTo()));
                log.compact(compact.upTo());
            }
            case LogRecord.Reset reset -> {
                writer.put(log, LogRecordKind.RESET, numbers(reset.index(), reset.term()));
                log.reset(reset.index(), reset.term());
            }
        }
        return writer.lastTicket();
    }

    /// Closes a replica permanently: its entries are removed, and its id is remembered so that it
    /// is never opened again.
    public long close(ShardId shard, ReplicaId replica) {
        ReplicaLog log =
                replicas.computeIfAbsent(
                        ReplicaKey.of(shard, replica), key -> new ReplicaLog(key, segments));
        if (!log.isClosed()) {
            writer.put(log, LogRecordKind.CLOSE, Bytes.EMPTY);
            log.close();
        }
        return writer.lastTicket();
    }

    private ReplicaLog open(ShardId shard, ReplicaId replica) {
        ReplicaLog log =
                replicas.computeIfAbsent(
                        ReplicaKey.of(shard, replica), key -> new ReplicaLog(key, segments));
        Invariant.check(!log.isClosed(), "%s is closed", log);
        Invariant.check(log.corruption().isEmpty(), "%s must not write", log);
        return log;
    }

    private void appendEntries(ReplicaLog log, LogRecord.Append append) {
        int bytes = 0;
        for (Entry entry : append.entries()) {
            scratch.clear();
            EntryCodec.INSTANCE.write(entry, scratch);
            long place = writer.put(log, LogRecordKind.ENTRY, scratch.view(0));
            log.append(entry, place, /* isWritten= */ false);
            bytes += entry.weight();
        }
        if (bytes == 0) return;
        long until = log.lastIndex() + 1;
        cache.add(log, until - append.entries().size(), until, bytes);
    }

    /// The replicas whose entries were found to be corrupt while they were being rewritten, since
    /// the last call. Nobody had requested these entries, so only this method reports it.
    public List<ReplicaLog> takeNewlyCorrupt() {
        if (newlyCorrupt.isEmpty()) return List.of();
        List<ReplicaLog> taken = List.copyOf(newlyCorrupt);
        newlyCorrupt.clear();
        return taken;
    }

    /// Whether there is something to write: records, or segments that can be deleted.
    public boolean wantsFlush() {
        return !writer.hasFailed() && (writer.hasBegun() || segmentGc.isDue());
    }

    /// Writes everything buffered at once and starts to make it durable. The disk port reports
    /// `synced` or `syncFailed` with the tickets of this log.
    public FlushResult flush() {
        if (writer.hasFailed()) return FlushResult.FAILED;
        segmentGc.runStep(reserve.isHeld());
        if (!writer.hasBegun()) return FlushResult.NOTHING;
        FlushResult written = writer.write();
        if (written != FlushResult.FULL && written != FlushResult.FAILED) cache.evict();
        return written;
    }

    /// The disk has completed the sync with this ticket.
    public void synced(long syncTicket) {
        if (writer.hasFailed() || !syncs.completed(syncTicket)) return;
        segmentGc.recordsDurable(syncs.durableTicket());
    }

    /// A sync failed. The log stops permanently.
    public void syncFailed(long syncTicket) {
        writer.fail();
    }

    /// Every record with a ticket up to this one is durable.
    public long durableTicket() {
        return syncs.durableTicket();
    }

    /// The number of the last durable batch. Unlike tickets, batch numbers continue after a
    /// restart.
    public long durableBatch() {
        return syncs.durableBatch();
    }

    /// The ticket of the last record appended.
    public long lastTicket() {
        return writer.lastTicket();
    }

    /// Bytes that are appended but not yet written. The host writes once per turn and limits the
    /// turn by this number.
    public int bufferedBytes() {
        return writer.bufferedBytes();
    }

    /// Whether the log's device has failed; then nothing is written any more.
    public boolean hasFailed() {
        return writer.hasFailed();
    }

    /// Whether the reserved disk space is in use; then there is no room for new entries.
    public boolean isFull() {
        return !reserve.isHeld();
    }

    /// The pressure on the disk, which the log shares with the store. `unflushedBytes`: what the
    /// store still has to write to it.
    public ResourcePressure.Level spaceLevel(long nowNanos, long unflushedBytes) {
        return freeSpace.level(nowNanos, unflushedBytes, reserve.isHeld());
    }

    /// Reserves the disk space again if there is room for it; returns false otherwise. Call this
    /// from time to time while [#isFull].
    public boolean retakeReserve() {
        return reserve.acquire();
    }

    // ---- freeing ----------------------------------------------------------------------------

    /// The store holds everything up to `index` durably, so entries that the replica has also
    /// compacted can be removed.
    public void storeDurableUpTo(ShardId shard, ReplicaId replica, long index) {
        ReplicaLog log = replicas.get(ReplicaKey.of(shard, replica));
        if (log == null || log.isClosed()) return;
        log.storeDurableUpTo(index);
        segmentGc.reconsider();
    }

    /// Keeps the entries that the replica has compacted but that are still there, until it compacts
    /// them again. A replica that restarts finds them in its log, and may offer them to others.
    public void cancelCompaction(ShardId shard, ReplicaId replica) {
        replica(shard, replica).ifPresent(ReplicaLog::cancelCompaction);
    }

    /// Whether the store should be flushed: to free segments, or because too much of its data
    /// exists durably only in this log.
    public boolean wantsStoreFlush(long unflushedBytes) {
        if (unflushedBytes > options.maxUnflushedStoreBytes()) return true;
        if (segments.count() <= segmentGc.maxSegments()) return false;
        for (ReplicaLog log : replicas.values()) if (log.waitsForStore()) return true;
        return false;
    }

    /// The number of segments.
    public int segmentCount() {
        return segments.count();
    }

    public long segmentBytes() {
        return segments.bytes();
    }

    /// Writes an entry again, so that its first copy can be deleted. A corrupt replica keeps those
    /// that can be read, for a recovery.
    void rewriteEntry(ReplicaLog log, long index, EntryReader.SegmentCursor cursor) {
        Entry entry = cursor.read(log, index);
        if (entry == null) {
            if (log.corruption().isEmpty()) newlyCorrupt.add(log);
            log.markCorrupt("entry " + index + " is unreadable");
            log.forget(index);
            return;
        }
        writer.begin();
        scratch.clear();
        EntryCodec.INSTANCE.write(entry, scratch);
        long place = writer.put(log, LogRecordKind.MOVED, scratch.view(0));
        log.move(entry, place, /* isWritten= */ false);
        cache.add(log, index, index + 1, entry.weight());
    }

    /// Records where every replica's log starts now, and that segments below `oldest` will be
    /// deleted.
    long writeTrimRecord(long oldest) {
        writer.begin();
        for (ReplicaLog log : replicas.values()) {
            if (log.isBaseWritten() || log.isClosed()) continue;
            writer.put(log, LogRecordKind.BASE, numbers(log.previousIndex(), log.previousTerm()));
            log.baseWritten();
        }
        writer.putLogRecord(LogRecordKind.TRIM, number(oldest));
        return writer.lastTicket();
    }

    SortedMap<ReplicaKey, ReplicaLog> logs() {
        return replicas;
    }

    void deleteBelow(long oldest) {
        while (segments.oldest() < oldest) {
            disk.delete(RecordLocation.segmentFile(segments.oldest()));
            segments.remove(segments.oldest());
        }
        reserve.acquire();
    }

    long currentSegment() {
        return writer.currentSegment();
    }

    private static Bytes number(long value) {
        return Bytes.ofLong(value);
    }

    private static Bytes numbers(long first, long second) {
        return Bytes.ofLong(first).concat(Bytes.ofLong(second));
    }
}
