package io.capstan.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.storage.log.EntryReadResult;
import io.capstan.storage.log.LogOptions;
import io.capstan.storage.log.LogRecovery;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.recovery.ReplicaRecovery;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.SnapshotInstaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// A node without protocol and network, on simulated devices. Its shards have one replica each,
/// which appends, applies durable entries, compacts and flushes. The node remembers the true state
/// and checks after each crash that recovery restores it.
final class StorageTestNode implements DeviceCompletions {
    static final LogOptions OPTIONS =
            new LogOptions(32 << 10, 3, 16 << 10, 8 << 10, 8 << 10, 1 << 20);
    private static final ReplicaId REPLICA = new ReplicaId(1);

    /// One shard and its true state.
    private static final class TestShard {
        private final ShardId id;
        private final TreeMap<Long, Entry> entries = new TreeMap<>();
        private final TreeMap<Long, Long> histories = new TreeMap<>();
        private final TreeMap<Long, Long> ticketOf = new TreeMap<>();
        private long durable;
        private long lastBallot;
        private long durableBallot;
        private final TreeMap<Long, Long> ballotTickets = new TreeMap<>();
        private ShardStore store;
        private boolean lost;

        TestShard(ShardId id, ShardStore store) {
            this.id = id;
            this.store = store;
            histories.put(0L, 0L);
        }
    }

    final SimDisk disk;
    final SimStore store;
    private final Randomness random;
    private final List<TestShard> shards = new ArrayList<>();
    private final TreeMap<Long, TreeMap<Integer, Long>> flushing = new TreeMap<>();
    private NodeLog log;
    private KvBatch pendingBatch = new KvBatch();
    private List<TestShard> pendingShards = new ArrayList<>();
    private long flushTicket;
    int lostReplicas;
    int recoveredEntries;

    StorageTestNode(TestDeviceScheduler time, Randomness random, int shards) {
        this.random = random;
        disk = new SimDisk(DiskProfile.DEFAULT, time, random.stream("disk"));
        store = new SimStore(StoreProfile.DEFAULT, time, random.stream("store"));
        disk.attach(this);
        store.attach(this);
        log = NodeLog.recover(disk, OPTIONS).log();
        for (int i = 1; i <= shards; i++) {
            ShardId id = new ShardId(i);
            this.shards.add(
                    new TestShard(
                            id,
                            ShardStore.create(store, REPLICA, descriptor(id), 1, new RowCache(0))));
        }
    }

    private static ShardDescriptor descriptor(ShardId id) {
        return new ShardDescriptor(
                id,
                new TableId(2),
                Partitioning.HASH,
                KeyRange.ALL,
                1,
                List.of(new Member(REPLICA, new NodeId(1))),
                Configuration.ofVoters(List.of(REPLICA)));
    }

    /// Appends some records, flushes the log once and applies what is durable.
    void runOnce() {
        for (int i = random.below(4); i > 0; i--) appendRandomRecord(random.pick(shards));
        log.flush();
        apply();
        if (random.below(12) == 0) flushStore();
    }

    private void appendRandomRecord(TestShard shard) {
        if (shard.lost) return;
        switch (random.below(8)) {
            case 0 -> {
                shard.lastBallot++;
                Bytes state = Bytes.ofLong(shard.lastBallot);
                long ticket = log.append(shard.id, REPLICA, new LogRecord.HardState(state));
                shard.ballotTickets.put(ticket, shard.lastBallot);
            }
            case 1 -> {
                long to = shard.store.writtenIndex() - random.below(5);
                if (to > 0) log.append(shard.id, REPLICA, new LogRecord.Compact(to));
            }
            default -> append(shard);
        }
    }

    private void append(TestShard shard) {
        List<Entry> entries = new ArrayList<>();
        long next = shard.entries.isEmpty() ? 1 : shard.entries.lastKey() + 1;
        for (int i = random.below(4); i >= 0; i--) entries.add(entry(next + entries.size()));
        long ticket = log.append(shard.id, REPLICA, new LogRecord.Append(entries));
        for (Entry each : entries) shard.entries.put(each.index(), each);
        shard.ticketOf.put(ticket, entries.getLast().index());
    }

    private Entry entry(long index) {
        RequestTag tag =
                new RequestTag(
                        new RequestId(new ClientId(random.below(3)), index),
                        index,
                        new HybridTime(Long.MAX_VALUE));
        Command command =
                new Command.EvaluatedWrite(
                        tag,
                        List.of(
                                new Mutation.Put(
                                        Bytes.ofLong(random.below(50)),
                                        Bytes.wrap(new byte[random.below(200)]))));
        WireWriter out = new WireWriter();
        CommandCodec.INSTANCE.write(command, out);
        return new Entry(index, 1, new HybridTime(index), Entry.Kind.COMMAND, out.bytes());
    }

    private void apply() {
        if (!writePendingBatch()) return;
        for (TestShard shard : shards) {
            if (shard.lost) continue;
            while (shard.store.appliedIndex() < shard.durable) applyNext(shard);
            if (!shard.store.hasPending()) continue;
            shard.store.drainTo(pendingBatch, ClusterVersion.NEVER_RAISED);
            pendingShards.add(shard);
        }
        writePendingBatch();
    }

    private void applyNext(TestShard shard) {
        long index = shard.store.appliedIndex() + 1;
        EntryReadResult read = log.entries(shard.id, REPLICA, index, index + 1, 1);
        if (!(read instanceof EntryReadResult.Found found)) {
            assertThat(disk.faultCounts().corruptReads()).isPositive();
            shard.lost = true;
            lostReplicas++;
            shard.durable = shard.store.appliedIndex();
            return;
        }
        Entry entry = found.entries().getFirst();
        assertThat(entry).isEqualTo(shard.entries.get(index));
        Command command = CommandCodec.INSTANCE.read(new WireReader(entry.body()));
        shard.store.apply(index, entry.term(), entry.stamp(), command);
        long history = shard.store.history();
        Long before = shard.histories.put(index, history);
        if (before != null) assertThat(history).isEqualTo(before);
    }

    private boolean writePendingBatch() {
        if (pendingBatch.isEmpty()) return true;
        if (store.write(pendingBatch) != KvStore.WriteResult.DONE) return false;
        for (TestShard shard : pendingShards) shard.store.written();
        pendingShards = new ArrayList<>();
        pendingBatch = new KvBatch();
        return true;
    }

    private void flushStore() {
        TreeMap<Integer, Long> positions = new TreeMap<>();
        for (int i = 0; i < shards.size(); i++)
            positions.put(i, shards.get(i).store.writtenIndex());
        flushing.put(++flushTicket, positions);
        store.flush(flushTicket);
    }

    @Override
    public void synced(long ticket) {
        log.synced(ticket);
        long durable = log.durableTicket();
        for (TestShard shard : shards) {
            var entries = shard.ticketOf.headMap(durable, true);
            if (!entries.isEmpty()) shard.durable = entries.lastEntry().getValue();
            entries.clear();
            var ballots = shard.ballotTickets.headMap(durable, true);
            if (!ballots.isEmpty()) shard.durableBallot = ballots.lastEntry().getValue();
            ballots.clear();
        }
    }

    @Override
    public void syncFailed(long ticket) {
        log.syncFailed(ticket);
    }

    @Override
    public void flushed(long ticket) {
        TreeMap<Integer, Long> positions = flushing.remove(ticket);
        if (positions == null) return;
        positions.forEach(
                (shard, index) -> log.storeDurableUpTo(shards.get(shard).id, REPLICA, index));
    }

    /// Crashes and recovers. Afterwards every shard that corruption has not destroyed has
    /// everything that was durable.
    LogRecovery crash() {
        disk.crash();
        store.crash();
        flushing.clear();
        pendingBatch = new KvBatch();
        pendingShards = new ArrayList<>();
        LogRecovery recovery = NodeLog.recover(disk, OPTIONS);
        log = recovery.log();
        for (TestShard shard : shards) if (!shard.lost) reopen(shard);
        return recovery;
    }

    private void reopen(TestShard shard) {
        shard.store =
                ShardStore.open(store, shard.id, REPLICA, new RowCache(0))
                        .orElseGet(() ->
                                ShardStore.create(
                                        store, REPLICA, descriptor(shard.id), 1, new RowCache(0)));
        Optional<io.capstan.kernel.log.SnapshotChunk> unfinished =
                new SnapshotInstaller(store, shard.id, REPLICA).unfinished();
        ReplicaRecovery reopening = ReplicaRecovery.recover(log, shard.store, unfinished, true);
        if (!(reopening instanceof ReplicaRecovery.Recovered ready)) {
            assertThat(disk.faultCounts().corruptReads()).as("%s", reopening).isPositive();
            shard.lost = true;
            lostReplicas++;
            log.close(shard.id, REPLICA);
            return;
        }
        check(shard, ready.recovered());
    }

    private void check(TestShard shard, RecoveredState recovered) {
        assertThat(recovered.lastIndex()).isGreaterThanOrEqualTo(shard.durable);
        assertThat(recovered.appliedIndex()).isLessThanOrEqualTo(recovered.lastIndex());
        long ballot = recovered.hardState().map(state -> state.longAt(0)).orElse(0L);
        assertThat(ballot).isBetween(shard.durableBallot, shard.lastBallot);
        shard.entries.tailMap(recovered.lastIndex(), false).clear();
        shard.histories.tailMap(recovered.lastIndex(), false).clear();
        assertThat(shard.store.history()).isEqualTo(shard.histories.get(recovered.appliedIndex()));
        shard.lastBallot = ballot;
        shard.durableBallot = ballot;
        shard.durable = recovered.lastIndex();
        shard.ticketOf.clear();
        shard.ballotTickets.clear();
        recoveredEntries += (int) (recovered.lastIndex() - recovered.previousIndex());
    }

    int segments() {
        return log.segmentCount();
    }
}
