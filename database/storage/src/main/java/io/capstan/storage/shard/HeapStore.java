package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.EmptyState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// One state of one replica of a memory table, on the heap. It knows the form of [StoreKeys]: the
/// versions of a row hang on one entry of a hash table, so that a get or an overwrite searches no
/// tree.
///
/// Unlike other stores, it must not be written while a cursor is open, it removes old versions by
/// itself ([#trim]), and its snapshots have only the live rows.
public final class HeapStore implements KvStore, KvStore.View {
    /// Rows to evict, and what they take.
    public record Victims(List<Bytes> routingKeys, long bytes) {}

    /// The only generation in a store.
    private static final long GENERATION = 1;

    /// The most bytes that are counted for the size of a part of the rows.
    private static final long MAX_COUNTED_BYTES = 16 << 10;

    private final ShardId shard;
    private final Bytes versions;
    private final NavigableMap<Bytes, Bytes> records = new TreeMap<>();
    private final MemoryRows rows = new MemoryRows();
    private boolean readsAreUses;

    public HeapStore(ShardId shard) {
        this.shard = shard;
        versions = section(StoreKeys.VERSIONS);
    }

    private Bytes section(byte kind) {
        return StoreKeys.section(shard, GENERATION, kind);
    }

    /// Fills a new store with the state that a replica has before any entry.
    public void begin(ReplicaId replica, ShardDescriptor descriptor, long creationEpoch) {
        begin(
                new GenerationPointer(GENERATION, replica, 0, creationEpoch),
                descriptor,
                AppliedState.NOTHING);
    }

    /// Fills a new store with the state that `chunk` stands for.
    public void begin(ReplicaId replica, SnapshotChunk chunk, EmptyState empty) {
        begin(
                new GenerationPointer(GENERATION, replica, chunk.index(), 0),
                chunk.descriptor(),
                new AppliedState(chunk.index(), chunk.term(), empty.stamp(), 0));
        records.put(section(StoreKeys.GC_HORIZON), Bytes.ofLong(empty.stamp().value()));
        records.put(section(StoreKeys.FENCE), Bytes.ofLong(empty.fence().value()));
    }

    private void begin(
            GenerationPointer pointer, ShardDescriptor descriptor, AppliedState applied) {
        KvBatch batch = new KvBatch();
        StateGenerations.switchTo(this, shard, pointer, batch);
        batch.put(section(StoreKeys.DESCRIPTOR), StoredDescriptor.encode(descriptor));
        batch.put(section(StoreKeys.APPLIED), applied.encode());
        write(batch);
    }

    /// Opens the state once it is complete.
    public ShardStore open(ReplicaId replica) {
        rows.orderByAge();
        ShardStore state = ShardStore.open(this, shard, replica, new RowCache(0)).orElseThrow();
        rows.expireUntil(state.appliedStamp());
        return state;
    }

    /// See [EmptyState#fence]; [HybridTime#ZERO] if the shard has never lost its rows.
    public HybridTime fence() {
        return new HybridTime(
                get(section(StoreKeys.FENCE)).map(stored -> stored.longAt(0)).orElse(0L));
    }

    /// Whether reading a row by its key postpones its eviction.
    public void countReadsAsUses(boolean counts) {
        readsAreUses = counts;
    }

    /// The memory of the rows that are neither deleted nor expired.
    public long liveBytes() {
        return rows.liveBytes();
    }

    /// The same with old versions.
    public long totalBytes() {
        return rows.totalBytes();
    }

    public int liveRows() {
        return rows.liveRows();
    }

    /// How many rows have been deleted or have expired in this store so far.
    public long endedRows() {
        return rows.endedRows();
    }

    /// [HybridTime#MAX] if no row expires.
    public HybridTime nextExpiry() {
        return rows.nextExpiry();
    }

    /// Ends the rows that have expired by the log's time, and removes old versions while all take
    /// more than `limit`. Returns a time from which on reads have lost nothing by it.
    public HybridTime trim(HybridTime logTime, long limit) {
        rows.expireUntil(logTime);
        return rows.trimTo(limit);
    }

    /// The next rows in the order of eviction: enough for `bytes`, but at most `maxRows`.
    public Victims takeVictims(long bytes, int maxRows) {
        List<Bytes> keys = new ArrayList<>();
        long taken = 0;
        while (taken < bytes && keys.size() < Math.min(maxRows, rows.liveRows())) {
            Map.Entry<Bytes, Long> victim = rows.takeVictim();
            keys.add(victim.getKey());
            taken += victim.getValue();
        }
        return new Victims(keys, taken);
    }

    @Override
    public WriteResult write(KvBatch batch) {
        for (KvBatch.Change change : batch.changes()) {
            switch (change) {
                case KvBatch.Change.Put(Bytes key, Bytes value) when key.startsWith(versions) ->
                        rows.put(key, value);
                case KvBatch.Change.Put(Bytes key, Bytes value) ->
                        records.put(record(key), value.compact());
                case KvBatch.Change.Delete(Bytes key) -> records.remove(record(key));
                case KvBatch.Change.DeleteRange range ->
                        throw Invariant.violation("%s in memory", range);
            }
        }
        return WriteResult.DONE;
    }

    private Bytes record(Bytes key) {
        Invariant.check(key.compareTo(versions) < 0, "the record %s in memory", key);
        return key;
    }

    /// Versions are only found by a scan.
    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(records.get(record(key)));
    }

    @Override
    public Cursor scan(Bytes from, Bytes until) {
        Iterator<Map.Entry<Bytes, Bytes>> plain =
                from.startsWith(versions)
                        ? Collections.emptyIterator()
                        : records.tailMap(from).entrySet().iterator();
        return new MemoryCursor(plain, newestVersions(from, until), true, from, until);
    }

    /// Reverses one row at a time, so that a scan which stops early does not pay for its range.
    @Override
    public Cursor scanBackward(Bytes from, Bytes until) {
        if (!from.startsWith(versions) || until.isEmpty())
            return View.super.scanBackward(from, until);
        return new BackwardCursor(
                rows.all.headMap(until, false).descendingKeySet().iterator(),
                from,
                until,
                View.super::scanBackward);
    }

    private Iterator<MemoryRows.Version> newestVersions(Bytes from, Bytes until) {
        if (isWithinOneRow(from, until)) {
            MemoryRows.Chain row = rows.find(from.slice(0, until.length()), readsAreUses);
            return row == null ? Collections.emptyIterator() : List.of(newest(row)).iterator();
        }
        Bytes before = rows.all.floorKey(from);
        Iterator<MemoryRows.Chain> rest =
                rows.all
                        .tailMap(before != null && from.startsWith(before) ? before : from)
                        .values()
                        .iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rest.hasNext();
            }

            @Override
            public MemoryRows.Version next() {
                return newest(rest.next());
            }
        };
    }

    private static MemoryRows.Version newest(MemoryRows.Chain row) {
        return Objects.requireNonNull(row.newest);
    }

    /// From a [version][StoreKeys#version] to [the end of its row][StoreKeys#afterVersions].
    private static boolean isWithinOneRow(Bytes from, Bytes until) {
        int last = until.length() - 1;
        return last > StoreKeys.PREFIX
                && from.length() == until.length() + Long.BYTES
                && until.at(last - 1) == 0
                && until.at(last) == 2
                && from.at(last) == 1
                && from.startsWith(until.slice(0, last));
    }

    @Override
    public View latest() {
        return this;
    }

    @Override
    public Snapshot snapshot() {
        NavigableMap<Bytes, Bytes> copy = new TreeMap<>(records);
        HybridTime applied =
                AppliedState.decode(get(section(StoreKeys.APPLIED)).orElseThrow()).stamp();
        copy.put(section(StoreKeys.GC_HORIZON), Bytes.ofLong(applied.value()));
        return new MemorySnapshot(copy, rows.liveVersions());
    }

    /// A part of the rows is only counted up to a limit. Such shards never split, so nothing needs
    /// more.
    @Override
    public long estimatedBytes(Bytes from, Bytes until) {
        boolean all =
                rows.all.isEmpty()
                        || (from.compareTo(rows.all.firstKey()) <= 0
                                && until.compareTo(rows.all.lastKey()) > 0);
        return all ? rows.totalBytes() : KvStore.countBytes(this, from, until, MAX_COUNTED_BYTES);
    }

    @Override
    public void flush(long ticket) {
        throw Invariant.violation("memory is never durable");
    }

    @Override
    public long unflushedBytes() {
        return 0;
    }
}
