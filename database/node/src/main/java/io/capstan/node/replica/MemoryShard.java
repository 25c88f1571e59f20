package io.capstan.node.replica;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.EmptyState;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.program.RowEviction;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.storage.shard.HeapStore;
import io.capstan.storage.shard.InstallResult;
import io.capstan.storage.shard.SnapshotChunkReader;
import io.capstan.storage.shard.SnapshotInstaller;
import io.capstan.storage.shard.SnapshotOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the host has of a replica of a memory table, in place of the node's store: the state, the
/// snapshots that it sends and receives, and the limits on writes.
final class MemoryShard {
    /// An open snapshot keeps replaced rows in memory, so there are few, and not for long.
    private static final int OPEN_SNAPSHOTS = 2;

    private static final Duration SNAPSHOT_IDLE = Duration.ofSeconds(3);

    private record Incoming(HeapStore store, SnapshotInstaller installer) {}

    private final ReplicaSlot<?> slot;
    private final SnapshotOptions snapshotOptions;
    private final Evictor evictor;
    private final ArrayDeque<SnapshotChunk> chunks = new ArrayDeque<>();
    private MemoryOptions limits;
    private HeapStore store;
    private HybridTime fence = HybridTime.ZERO;
    private SnapshotChunkReader outgoing;
    private @Nullable Incoming incoming;

    MemoryShard(
            ReplicaSlot<?> slot, HeapStore store, int chunkBytes, Optional<RowEviction> eviction) {
        this.slot = slot;
        this.store = store;
        snapshotOptions = new SnapshotOptions(chunkBytes, OPEN_SNAPSHOTS, SNAPSHOT_IDLE);
        outgoing = new SnapshotChunkReader(store, snapshotOptions);
        evictor = new Evictor(slot, eviction);
        limits = MemoryOptions.of(slot.policy);
        policyChanged();
    }

    void policyChanged() {
        limits = MemoryOptions.of(slot.policy);
        countUses();
    }

    /// Otherwise the reads of one object that fills the table would keep it there for ever.
    private void countUses() {
        store.countReadsAsUses(
                limits.eviction() == MemoryOptions.Eviction.LRU
                        && !(isFull() && evictor.isStuck(store)));
    }

    MemoryOptions limits() {
        return limits;
    }

    HeapStore store() {
        return store;
    }

    /// Why the leader does not take this request; null if it does.
    @Nullable Refusal refusal(Request request) {
        if (!(request.operation() instanceof Command command)) return null;
        HybridTime begun = command.tag().startTime();
        // The nodes' own commands have no start time.
        if (begun.equals(HybridTime.ZERO) && (command.onlyDeletes() || command.writes().isEmpty()))
            return null;
        if (!fence.equals(HybridTime.ZERO)
                && !begun.equals(HybridTime.ZERO)
                && !begun.isAfter(fence))
            return refused(
                    ErrorCode.FORGOTTEN,
                    "lost its rows after this write began, and with them the record of whether it took effect; it is not there now, so write again");
        long weight = MemoryOptions.weight(command);
        if (weight > limits.pendingBytes())
            return refused(
                    ErrorCode.VALUE_TOO_LARGE,
                    "takes at most "
                            + limits.pendingBytes()
                            + " bytes in one write, a sixteenth of its part of max_bytes, and this one needs "
                            + weight
                            + "; write less at once, or raise max_bytes");
        boolean freesSpace =
                command instanceof Command.Program
                        ? slot.programs.freesSpace(command)
                        : command.onlyDeletes();
        return freesSpace ? null : refusalIfFull();
    }

    private @Nullable Refusal refusalIfFull() {
        long beyond = store.liveBytes() - limits.rowBytes();
        if (beyond <= 0 || !slot.leads()) return null;
        if (limits.eviction() == MemoryOptions.Eviction.NONE)
            return refused(
                    ErrorCode.DISK_FULL,
                    "has filled its part of max_bytes, and has eviction=none; delete rows, or raise max_bytes");
        return beyond > limits.pendingBytes()
                ? refused(ErrorCode.OVERLOADED, "is evicting rows to make room; retry later")
                : null;
    }

    private Refusal refused(ErrorCode code, String why) {
        return new Refusal(code, "shard " + slot.shard() + " of this memory table " + why);
    }

    /// Writes what was applied, and makes room for it among the old versions.
    void write(ClusterVersion version) {
        KvBatch batch = new KvBatch();
        slot.store.drainTo(batch, version);
        store.write(batch);
        slot.store.written();
        trim(version);
        countUses();
    }

    void trim(ClusterVersion version) {
        HybridTime horizon = store.trim(slot.store.appliedStamp(), limits.stateBytes());
        if (horizon.equals(HybridTime.ZERO)) return;
        slot.versionsRemovedUntil(horizon);
        KvBatch batch = new KvBatch();
        slot.store.rows().recordGcHorizon(slot.versionsSince(), version, batch);
        store.write(batch);
    }

    boolean isFull() {
        return store.liveBytes() > limits.rowBytes();
    }

    /// At the leader of a full shard; expired rows go first. Returns how many rows it evicts.
    int makeRoom(CurrentTime now, ClusterVersion version) {
        if (!isFull() || !slot.runs() || !slot.leads()) return 0;
        if (!store.nextExpiry().isAfter(now.hybrid()))
            slot.delayedAnswers().advanceLogTo(store.nextExpiry());
        if (evictor.runsProgram() && !version.allows(Feature.MEMORY_PROGRAMS)) return 0;
        return limits.eviction() == MemoryOptions.Eviction.NONE
                ? 0
                : evictor.evict(store, limits, now);
    }

    FetchResult chunk(FetchRequest.Chunk wanted, long nowNanos) {
        return outgoing.chunk(slot.shard(), wanted.index(), wanted.number(), nowNanos).atOnce();
    }

    /// Returns whether a snapshot is still open.
    boolean closeIdleSnapshots(long nowNanos) {
        outgoing.expire(nowNanos);
        return outgoing.openCount() > 0;
    }

    void queue(SnapshotChunk chunk) {
        chunks.add(chunk);
    }

    /// Installs the waiting chunks. Each snapshot fills a store of its own.
    void installQueued(SnapshotTransfers.Listener ends) {
        while (slot.runs() && !chunks.isEmpty()) {
            SnapshotChunk chunk = chunks.remove();
            if (chunk.number() == 0 || incoming == null) {
                HeapStore fresh = new HeapStore(slot.shard());
                incoming =
                        new Incoming(
                                fresh, new SnapshotInstaller(fresh, slot.shard(), slot.replica()));
            }
            switch (install(incoming, chunk)) {
                case InstallResult.ChunkInstalled _, InstallResult.AlreadyInstalled _ -> {}
                case InstallResult.Refused(String why) -> ends.snapshotRejected(slot, why);
                case InstallResult.SnapshotComplete _ -> {
                    switchTo(incoming.store());
                    ends.snapshotInstalled(slot);
                }
            }
        }
    }

    private InstallResult install(Incoming into, SnapshotChunk chunk) {
        Optional<EmptyState> empty = EmptyState.of(chunk);
        if (empty.isPresent()) {
            into.store().begin(slot.replica(), chunk, empty.get());
            return new InstallResult.SnapshotComplete(chunk.index(), chunk.term());
        }
        long here =
                slot.store.isUninitialized()
                        ? SnapshotInstaller.NOTHING
                        : slot.store.appliedIndex();
        KvBatch batch = new KvBatch();
        InstallResult result = into.installer().install(chunk, here, batch);
        into.store().write(batch);
        return result;
    }

    private void switchTo(HeapStore installed) {
        incoming = null;
        store = installed;
        fence = installed.fence();
        outgoing = new SnapshotChunkReader(installed, snapshotOptions);
        policyChanged();
        slot.replaceState(installed.open(slot.replica()));
    }
}
