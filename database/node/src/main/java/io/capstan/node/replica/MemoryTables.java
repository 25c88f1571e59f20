package io.capstan.node.replica;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.kernel.log.EmptyState;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.storage.shard.HeapStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// The replicas of memory tables on this node: reserves their memory, installs their snapshots, and
/// lets their leaders evict.
///
/// Invariant: the shares of the running replicas are within the node's limit. A replica whose share
/// does not fit stays closed, like one on a node that is down.
public final class MemoryTables {
    /// How often full shards and open snapshots are looked at without a write.
    private static final long CHECK_NANOS = 100_000_000L;

    private final long limit;
    private final int chunkBytes;
    private final ClusterVersion version;
    private final List<ReplicaSlot<?>> slots = new ArrayList<>();
    private final Set<MemoryShard> due = new LinkedHashSet<>();
    private long nextCheckNanos = Long.MAX_VALUE;
    private long nowNanos;
    private long evictedRows;
    private long resets;

    public MemoryTables(long limit, int chunkBytes, ClusterVersion version) {
        this.limit = limit;
        this.chunkBytes = chunkBytes;
        this.version = version;
    }

    /// Whether the replica of this shard fits beside the others if its table has this policy.
    boolean fits(ShardId shard, TablePolicy policy) {
        return !TableProtocol.of(policy).has(Trait.IN_MEMORY)
                || reservedBeside(shard) + MemoryOptions.of(policy).share() <= limit;
    }

    private long reservedBeside(ShardId shard) {
        slots.removeIf(slot -> !slot.runs());
        long bytes = 0;
        for (ReplicaSlot<?> slot : slots)
            if (!slot.shard().equals(shard)) bytes += of(slot).limits().share();
        return bytes;
    }

    String whyNotOpened(TablePolicy policy) {
        return "it needs "
                + MemoryOptions.of(policy).share()
                + " bytes of memory, and other memory tables leave "
                + (limit - reservedBeside(ShardId.NONE))
                + " of storage.memory_tables; raise that, or lower max_bytes";
    }

    void add(ReplicaSlot<?> slot, HeapStore store, TableEntry table) {
        slot.memory = new MemoryShard(slot, store, chunkBytes, slot.programs.evictionOf(table));
        slots.add(slot);
    }

    void forget(ReplicaSlot<?> slot) {
        slots.remove(slot);
        due.remove(slot.memory);
    }

    private static MemoryShard of(ReplicaSlot<?> slot) {
        return Objects.requireNonNull(slot.memory);
    }

    /// The replica has applied entries.
    void write(MemoryShard shard) {
        shard.write(version);
        if (shard.isFull()) due.add(shard);
    }

    void policyChanged(MemoryShard shard) {
        shard.policyChanged();
        shard.trim(version);
        due.add(shard);
    }

    FetchResult chunk(MemoryShard shard, FetchRequest.Chunk wanted) {
        checkLater();
        return shard.chunk(wanted, nowNanos);
    }

    void install(MemoryShard shard, SnapshotChunk chunk) {
        if (EmptyState.of(chunk).isPresent()) resets++;
        shard.queue(chunk);
        due.add(shard);
    }

    private void checkLater() {
        nextCheckNanos = Math.min(nextCheckNanos, nowNanos + CHECK_NANOS);
    }

    /// Call it in every turn, after the actors' effects and before entries are applied.
    public void run(CurrentTime now, SnapshotTransfers.Listener ends) {
        nowNanos = now.monotonicNanos();
        if (nowNanos >= nextCheckNanos) {
            nextCheckNanos = Long.MAX_VALUE;
            for (ReplicaSlot<?> slot : slots) if (slot.runs()) due.add(of(slot));
        }
        if (due.isEmpty()) return;
        List<MemoryShard> shards = List.copyOf(due);
        due.clear();
        for (MemoryShard shard : shards) {
            shard.installQueued(ends);
            evictedRows += shard.makeRoom(now, version);
            if (shard.closeIdleSnapshots(nowNanos) || shard.isFull()) checkLater();
        }
    }

    public boolean hasWork() {
        return !due.isEmpty();
    }

    public long nextTimerNanos() {
        return nextCheckNanos;
    }

    public MemoryUsage usage() {
        long reserved = reservedBeside(ShardId.NONE);
        long rows = 0;
        long total = 0;
        for (ReplicaSlot<?> slot : slots) {
            rows += of(slot).store().liveBytes();
            total += of(slot).store().totalBytes();
        }
        return new MemoryUsage(limit, reserved, rows, total - rows, evictedRows, resets);
    }
}
