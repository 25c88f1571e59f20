package io.capstan.storage.shard;

import static io.capstan.storage.shard.ShardFixtures.REPLICA;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node that follows a [SplittingCluster] at its own pace. Like the host, it collects the changes
/// of all its replicas in one batch per turn.
final class LaggingNode {
    final MemoryStore store = new MemoryStore();
    final TreeMap<ShardId, ShardStore> replicas = new TreeMap<>();
    private final SplittingCluster cluster;
    private final RowCache cache = ShardFixtures.rows();
    private final Map<ShardId, ArrayDeque<SnapshotChunk>> incoming = new TreeMap<>();
    private final Map<ShardRows, ShardGc> collectors = new LinkedHashMap<>();
    private final List<KvBatch> unflushed = new ArrayList<>();
    private final MemoryStore durable = new MemoryStore();
    private KvBatch batch = new KvBatch();

    LaggingNode(SplittingCluster cluster, Partitioning partitioning) {
        this.cluster = cluster;
        replicas.put(ShardFixtures.SHARD, ShardFixtures.create(store, partitioning, cache));
        durable.rows.putAll(store.rows);
    }

    void applyEntries(ShardStore replica, int most) {
        if (replica.isUninitialized()) return;
        var log = cluster.logs.getOrDefault(replica.shard(), new TreeMap<>());
        for (int done = 0; done < most; done++) {
            SplittingCluster.Entry entry = log.get(replica.appliedIndex() + 1);
            if (entry == null || replica.splitsAndMerges().mustWriteBefore(entry.beginsBatch()))
                return;
            entry.replay().accept(replica, right -> !replicas.containsKey(right));
        }
    }

    void requestSnapshot(ShardStore leader, int chunkBytes) {
        cluster.write();
        replicas.computeIfAbsent(leader.shard(), _ -> uninitialized(leader.descriptor()));
        SnapshotOptions options =
                new SnapshotOptions(chunkBytes, 1, SnapshotOptions.DEFAULT.idle());
        SnapshotChunkReader reader = new SnapshotChunkReader(cluster.store, options);
        ArrayDeque<SnapshotChunk> chunks = new ArrayDeque<>();
        while (chunks.isEmpty() || !chunks.getLast().last()) {
            FetchResult read =
                    reader.chunk(leader.shard(), leader.appliedIndex(), chunks.size(), 0).atOnce();
            chunks.add(((FetchResult.Chunk) read).chunk());
        }
        incoming.put(leader.shard(), chunks);
    }

    private ShardStore uninitialized(ShardDescriptor row) {
        ShardDescriptor empty =
                new ShardDescriptor(
                        row.shard(),
                        row.table(),
                        row.partitioning(),
                        row.range(),
                        0,
                        List.of(),
                        Configuration.ofVoters(List.of()));
        return ShardStore.create(store, REPLICA, empty, row.epoch(), cache);
    }

    void installChunks() {
        incoming.entrySet().removeIf(each -> !install(each.getKey(), each.getValue()));
    }

    /// Returns whether the snapshot goes on.
    private boolean install(ShardId shard, ArrayDeque<SnapshotChunk> chunks) {
        ShardStore present = replicas.get(shard);
        if (present == null) return false;
        long here = present.isUninitialized() ? SnapshotInstaller.NOTHING : present.appliedIndex();
        InstallResult result =
                new SnapshotInstaller(store, shard, REPLICA).install(chunks.remove(), here, batch);
        if (result instanceof InstallResult.SnapshotComplete) replicas.remove(shard);
        return !chunks.isEmpty() && !(result instanceof InstallResult.Refused);
    }

    void collectGarbage(ShardStore replica, HybridTime horizon, HybridTime byPolicy, int versions) {
        ShardRows rows = replica.rows();
        HybridTime since = HybridTime.max(horizon, rows.gcHorizon().orElse(byPolicy));
        rows.recordGcHorizon(since, SupportedVersions.OF_THIS_PROGRAM::newest, batch);
        collectors
                .computeIfAbsent(rows, _ -> rows.garbageCollector(VectorClock.EMPTY))
                .runStep(horizon, versions, batch);
    }

    void drop(ShardId shard) {
        replicas.remove(shard);
        incoming.remove(shard);
        StateGenerations.dropShard(store.latest(), shard, REPLICA, batch);
    }

    /// Returns whether there was something to delete.
    boolean deleteObsolete() {
        boolean found = false;
        for (ShardId shard : StateGenerations.shardsWithKeys(store.latest()))
            found |= StateGenerations.deleteObsolete(store.latest(), shard, batch);
        return found;
    }

    /// Writes the batch, and opens the states that it has brought.
    void endTurn() {
        List<ShardStore> changed =
                replicas.values().stream().filter(ShardStore::hasPending).toList();
        for (ShardStore each : changed)
            each.drainTo(batch, SupportedVersions.OF_THIS_PROGRAM::newest);
        store.write(batch);
        unflushed.add(batch);
        batch = new KvBatch();
        changed.forEach(ShardStore::written);
        openAll();
    }

    /// Loses at most so many batches, and none from before the last crash.
    void crash(int lostBatches) {
        unflushed.subList(0, Math.max(0, unflushed.size() - lostBatches)).forEach(durable::write);
        unflushed.clear();
        store.rows.clear();
        store.rows.putAll(durable.rows);
        replicas.clear();
        incoming.clear();
        openAll();
    }

    private void openAll() {
        for (ShardId shard : StateGenerations.shards(store.latest()))
            replicas.computeIfAbsent(
                    shard, _ -> ShardStore.open(store, shard, REPLICA, cache).orElseThrow());
    }

    /// Every stored version belongs to exactly one replica, or to a snapshot on its way.
    void assertNoOrphanRows() {
        while (deleteObsolete()) endTurn();
        List<Bytes> owned = new ArrayList<>();
        for (ShardStore replica : replicas.values()) {
            VersionSpan span = replica.rows().versionSpan();
            owned.addAll(store.rows.subMap(span.from(), span.until()).keySet());
            InstallProgress.of(store.latest(), replica.shard())
                    .map(half ->
                            StoreKeys.section(
                                    replica.shard(), half.generation(), StoreKeys.VERSIONS))
                    .ifPresent(half ->
                            owned.addAll(store.rows.subMap(half, half.prefixEnd()).keySet()));
        }
        assertThat(owned.stream().sorted().toList())
                .isEqualTo(
                        store.rows.keySet().stream()
                                .filter(key -> key.at(StoreKeys.SPACE) == StoreKeys.VERSIONS)
                                .toList());
    }
}
