package io.capstan.node.replica;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.actor.ActorSlot;
import io.capstan.storage.shard.InstallResult;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.SnapshotChunkReader;
import io.capstan.storage.shard.SnapshotInstaller;
import io.capstan.storage.shard.SnapshotOptions;
import io.capstan.storage.shard.StateGenerations;
import io.capstan.storage.shard.StoreJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Sends and installs snapshots, and deletes the states that they replaced.
///
/// After the last chunk: its batch switches the store to the new state; the store is flushed; then
/// the log is reset to begin after the snapshot ([LogRecord.Reset]), and the replica is told. A
/// crash before that record leaves a state that is ahead of the log: [ReplicaFactory] writes the
/// record then.
///
/// Invariant: from the last chunk's batch until the replica is told, no entries are applied for it.
public final class SnapshotTransfers {
    /// The pause before a replaced state is deleted.
    private static final long CLEANUP_PAUSE_NANOS = 20_000_000L;

    /// Is told when a replica's snapshot is installed or rejected.
    public interface Listener {
        void snapshotInstalled(ReplicaSlot<?> slot);

        void snapshotRejected(ReplicaSlot<?> slot, String why);
    }

    /// One replica's incoming snapshot: chunks that wait for the store, and the switch to the new
    /// state, which waits for its flush.
    private static final class IncomingSnapshot {
        final ReplicaSlot<?> slot;
        final SnapshotInstaller sink;
        final ArrayDeque<SnapshotChunk> chunks = new ArrayDeque<>();
        long activateAfterFlush;

        IncomingSnapshot(ReplicaSlot<?> slot, SnapshotInstaller sink) {
            this.slot = slot;
            this.sink = sink;
        }
    }

    private final KvStore kv;
    private final RowCaches rows;
    private final StoreWriter store;
    private final LogWriter log;
    private final SnapshotChunkReader source;
    private final StoreJob.Runner readers;
    private final SortedMap<ShardId, Runnable> awaitingStore = new TreeMap<>();
    private final SortedMap<ShardId, IncomingSnapshot> incoming = new TreeMap<>();
    private final SortedSet<ShardId> scheduleCleanup = new TreeSet<>();

    /// Their marks for deletion may be in the next batch, which the store does not show yet.
    private final SortedSet<ShardId> justScheduled = new TreeSet<>();

    private Predicate<ReplicaSlot<?>> isPostponed = _ -> false;
    private long nowNanos;
    private long cleanupAtNanos = Long.MAX_VALUE;

    public SnapshotTransfers(
            KvStore kv,
            RowCaches rows,
            StoreWriter store,
            LogWriter log,
            StoreJob.Runner readers,
            int chunkBytes) {
        this.readers = readers;
        this.kv = kv;
        this.rows = rows;
        this.store = store;
        this.log = log;
        SnapshotOptions defaults = SnapshotOptions.DEFAULT;
        source =
                new SnapshotChunkReader(
                        kv, new SnapshotOptions(chunkBytes, defaults.maxOpen(), defaults.idle()));
    }

    /// While this holds for a replica, its chunks wait as if the store were busy.
    public void postponeFor(Predicate<ReplicaSlot<?>> needsPresentState) {
        isPostponed = needsPresentState;
    }

    /// The last chunk of an unfinished snapshot of this replica, without its data.
    Optional<SnapshotChunk> unfinished(ShardStore of) {
        scheduleCleanup(of.shard());
        return new SnapshotInstaller(kv, of.shard(), of.replica()).unfinished();
    }

    /// The replica was closed.
    void forget(ReplicaSlot<?> slot) {
        store.memory.forget(slot);
        incoming.remove(slot.shard());
        source.closeAllOf(slot.shard());
        scheduleCleanup(slot.shard());
    }

    /// Rows of a replaced state may have to be deleted.
    void scheduleCleanup(ShardId shard) {
        scheduleCleanup.add(shard);
        justScheduled.add(shard);
        if (cleanupAtNanos == Long.MAX_VALUE) cleanupAtNanos = nowNanos + CLEANUP_PAUSE_NANOS;
    }

    /// A chunk of the local replica's state. If replicas may lie, receivers compare their chunks.
    public void readChunk(
            ReplicaSlot<?> slot, FetchRequest.Chunk wanted, Consumer<FetchResult> then) {
        if (slot.memory != null) then.accept(store.memory.chunk(slot.memory, wanted));
        else if (slot.tableProtocol().has(Trait.BYZANTINE))
            source.canonicalChunk(slot.shard(), wanted.index(), wanted.number(), nowNanos)
                    .start(readers, then);
        else
            source.chunk(slot.shard(), wanted.index(), wanted.number(), nowNanos)
                    .start(readers, then);
    }

    /// Runs `then` once none of the replica's chunks waits for the store.
    public void whenStored(ReplicaSlot<?> slot, Runnable then) {
        if (slot.memory != null) then.run();
        else awaitingStore.put(slot.shard(), then);
    }

    private void reportStored() {
        awaitingStore
                .entrySet()
                .removeIf(each -> {
                    IncomingSnapshot snapshot = incoming.get(each.getKey());
                    if (snapshot != null && !snapshot.chunks.isEmpty()) return false;
                    each.getValue().run();
                    return true;
                });
    }

    /// Queues a chunk for installation. A replica asks [#whenStored] from time to time, so only a
    /// few can wait.
    public void install(ReplicaSlot<?> slot, SnapshotChunk chunk) {
        if (slot.memory != null) {
            store.memory.install(slot.memory, chunk);
            return;
        }
        incoming.computeIfAbsent(
                        slot.shard(),
                        shard ->
                                new IncomingSnapshot(
                                        slot, new SnapshotInstaller(kv, shard, slot.replica())))
                .chunks
                .add(chunk);
    }

    /// Whether a waiting chunk can be installed.
    public boolean hasWork() {
        if (store.isBlocked()) return false;
        for (IncomingSnapshot each : incoming.values()) if (hasWork(each)) return true;
        return false;
    }

    private boolean hasWork(IncomingSnapshot each) {
        return each.activateAfterFlush == 0
                && !each.chunks.isEmpty()
                && !isPostponed.test(each.slot);
    }

    /// Call it at the start of a turn: activates the states whose flush is complete.
    public void activateFlushed(Listener ends) {
        if (incoming.isEmpty()) return;
        List<IncomingSnapshot> flipped = new ArrayList<>();
        for (Iterator<IncomingSnapshot> it = incoming.values().iterator(); it.hasNext(); ) {
            IncomingSnapshot each = it.next();
            if (each.activateAfterFlush == 0 || !store.isFlushed(each.activateAfterFlush)) continue;
            it.remove();
            flipped.add(each);
        }
        for (IncomingSnapshot each : flipped) activate(each.slot, ends);
    }

    private void activate(ReplicaSlot<?> slot, Listener ends) {
        if (!slot.runs()) return;
        ShardStore installed =
                ShardStore.open(kv, slot.shard(), slot.replica(), rows.of(slot.shard()))
                        .orElseThrow();
        resetLog(slot.actor, installed);
        source.closeAllOf(slot.shard());
        slot.replaceState(installed);
        scheduleCleanup(slot.shard());
        ends.snapshotInstalled(slot);
    }

    private <M extends Message> void resetLog(ActorSlot<M> slot, ShardStore installed) {
        log.append(slot, new LogRecord.Reset(installed.appliedIndex(), installed.appliedTerm()));
    }

    /// Call it before the turn's batch is written: adds the next chunk of each replica to the
    /// batch, and some deletions.
    public void installNext(long nanos, Listener ends) {
        nowNanos = nanos;
        source.expire(nanos);
        if (store.isBlocked()) {
            // Try later: a due time in the past would keep the node running turns for nothing.
            if (nanos >= cleanupAtNanos) cleanupAtNanos = nanos + CLEANUP_PAUSE_NANOS;
            return;
        }
        if (!incoming.isEmpty()) installWaiting(ends);
        if (!awaitingStore.isEmpty()) reportStored();
        if (nanos >= cleanupAtNanos) deleteReplaced(nanos);
        justScheduled.clear();
    }

    private void installWaiting(Listener ends) {
        for (IncomingSnapshot each : List.copyOf(incoming.values()))
            if (hasWork(each)) install(each, each.chunks.remove(), ends);
    }

    private void install(IncomingSnapshot each, SnapshotChunk chunk, Listener ends) {
        ShardStore present = each.slot.store;
        long here = present.isUninitialized() ? SnapshotInstaller.NOTHING : present.appliedIndex();
        // Another leader has sent the entries while the chunk waited.
        if (!chunk.last() && chunk.index() <= here) return;
        InstallResult result = each.sink.install(chunk, here, store.nextBatch());
        switch (result) {
            case InstallResult.ChunkInstalled ignored -> {}
            case InstallResult.AlreadyInstalled ignored -> {}
            case InstallResult.SnapshotComplete ignored -> {
                each.slot.pauseSteps();
                each.activateAfterFlush = store.requestFlush();
            }
            case InstallResult.Refused refused -> {
                incoming.remove(each.slot.shard());
                ends.snapshotRejected(each.slot, refused.reason());
            }
        }
    }

    private void deleteReplaced(long nanos) {
        scheduleCleanup.removeIf(shard ->
                !justScheduled.contains(shard)
                        && !StateGenerations.deleteObsolete(kv.latest(), shard, store.nextBatch()));
        cleanupAtNanos = scheduleCleanup.isEmpty() ? Long.MAX_VALUE : nanos + CLEANUP_PAUSE_NANOS;
    }

    public long nextCleanupNanos() {
        return Math.min(cleanupAtNanos, source.nextIdleNanos());
    }
}
