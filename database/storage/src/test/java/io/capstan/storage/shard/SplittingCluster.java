package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.storage.shard.ShardFixtures.REPLICA;
import static io.capstan.storage.shard.ShardFixtures.reshaped;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The leaders of a table's shards, all on one store, and their logs. Each entry is applied at
/// once; another replica can [repeat][Entry#replay] it later.
final class SplittingCluster {
    /// `replay` gets a replica, and says of a new right half whether that node may create it.
    record Entry(boolean beginsBatch, BiConsumer<ShardStore, Predicate<ShardId>> replay) {}

    final MemoryStore store = new MemoryStore();

    /// By the start of their ranges.
    final TreeMap<Bytes, ShardStore> leaders = new TreeMap<>();

    final Map<ShardId, TreeMap<Long, Entry>> logs = new TreeMap<>();
    long millis = 1_000;
    private final Partitioning partitioning;
    private long lastShard = ShardFixtures.SHARD.value();

    SplittingCluster(Partitioning partitioning) {
        this.partitioning = partitioning;
        leaders.put(Bytes.EMPTY, ShardFixtures.create(store, partitioning));
    }

    ShardStore leaderOf(String key) {
        return leaders.floorEntry(partitioning.routingKey(utf8(key))).getValue();
    }

    HybridTime now() {
        return HybridTime.ofMillis(millis);
    }

    NodeOutcome apply(ShardStore leader, Command command) {
        long index = leader.appliedIndex() + 1;
        HybridTime stamp = HybridTime.ofMillis(++millis);
        boolean clears =
                command instanceof TransactionCommand.Commit commit
                        && commit.clearsUntil().isPresent();
        if (clears) write();
        NodeOutcome outcome = leader.apply(index, 1, stamp, command);
        log(leader)
                .put(
                        index,
                        new Entry(
                                clears,
                                (replica, _) ->
                                        assertThat(replica.apply(index, 1, stamp, command))
                                                .isEqualTo(outcome)));
        return outcome;
    }

    Result result(String key, Command command) {
        return ((Outcome.Done) apply(leaderOf(key), command)).result();
    }

    /// Does nothing if a shard begins at this key.
    void split(String key) {
        Bytes at = partitioning.routingKey(utf8(key));
        if (leaders.containsKey(at)) return;
        ShardStore parent = leaderOf(key);
        KeyRange whole = parent.descriptor().range();
        ShardDescriptor left = reshaped(parent, parent.shard(), new KeyRange(whole.from(), at));
        ShardId id = new ShardId(++lastShard);
        ShardDescriptor right = reshaped(parent, id, new KeyRange(at, whole.until()));
        long index = parent.appliedIndex() + 1;
        HybridTime stamp = HybridTime.ofMillis(++millis);
        append(
                parent,
                new Entry(
                        true,
                        (replica, mayCreate) ->
                                replica.splitsAndMerges()
                                        .split(
                                                index,
                                                1,
                                                stamp,
                                                left,
                                                Optional.of(right)
                                                        .filter(_ -> mayCreate.test(id)))));
        leaders.put(at, ShardStore.open(store, id, REPLICA, ShardFixtures.rows()).orElseThrow());
    }

    /// Merges the shard of this key into the one before it, if there is one. Its state stays in the
    /// store.
    void merge(String key) {
        ShardStore right = leaderOf(key);
        KeyRange gained = right.descriptor().range();
        if (gained.from().isEmpty()) return;
        freeze(right);
        Bytes state = right.splitsAndMerges().export(SplitsAndMerges.MAX_MERGE_BYTES).orElseThrow();
        leaders.remove(gained.from());
        ShardStore left = leaderOf(key);
        KeyRange whole = new KeyRange(left.descriptor().range().from(), gained.until());
        ShardDescriptor wider = reshaped(left, left.shard(), whole);
        long index = left.appliedIndex() + 1;
        HybridTime stamp = HybridTime.ofMillis(++millis);
        append(
                left,
                new Entry(
                        true,
                        (replica, _) ->
                                replica.splitsAndMerges().merge(index, 1, stamp, wider, state)));
    }

    void freeze(ShardStore leader) {
        ShardDescriptor next = reshaped(leader, leader.shard(), leader.descriptor().range());
        long index = leader.appliedIndex() + 1;
        HybridTime stamp = HybridTime.ofMillis(++millis);
        append(
                leader,
                new Entry(
                        false,
                        (replica, _) -> replica.splitsAndMerges().freeze(index, 1, stamp, next)));
    }

    /// Writes what the leaders have applied.
    void write() {
        for (ShardStore each : leaders.values())
            if (each.hasPending()) ShardFixtures.write(store, each);
    }

    void restart() {
        write();
        leaders.replaceAll((_, before) ->
                ShardStore.open(store, before.shard(), REPLICA, ShardFixtures.rows())
                        .orElseThrow());
    }

    List<ShardStore> all() {
        return new ArrayList<>(leaders.values());
    }

    private void append(ShardStore leader, Entry entry) {
        write();
        log(leader).put(leader.appliedIndex() + 1, entry);
        entry.replay().accept(leader, _ -> true);
        write();
    }

    private Map<Long, Entry> log(ShardStore leader) {
        return logs.computeIfAbsent(leader.shard(), _ -> new TreeMap<>());
    }
}
