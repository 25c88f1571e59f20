package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvConversions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The feeds and fences with which a node's SQL sessions convert tables.
final class ClusterConversions implements KvConversions {
    /// After this time a fence that makes writers wait counts as stalled.
    private static final Duration MAX_SWITCH_STEP = Duration.ofSeconds(2);

    /// The same for one that only keeps deletions. Its owner takes a step every few seconds.
    private static final Duration MAX_COPY_STEP = Duration.ofMinutes(1);

    /// Further reads wait for these.
    private static final int MAX_READS_IN_FLIGHT = 64;

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final Map<TableFence, Long> firstSeenNanos = new LinkedHashMap<>();

    ClusterConversions(CapstanClient client, Keyspaces keyspaces) {
        this.client = client;
        this.keyspaces = keyspaces;
    }

    @Override
    public boolean canFollow(String keyspace) {
        return keyspaces.call(() ->
                FeedSupport.obstacle(client.table(keyspace).policy()).isEmpty()
                        && client.seemsActive(Feature.TABLE_COPIES));
    }

    @Override
    public KvConversions.Changes follow(String keyspace, KeyRange keys) {
        return keyspaces.call(
                () -> new ClusterChanges(client, keyspaces, client.table(keyspace), keys));
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        if (keys.isEmpty()) return values;
        for (Optional<Row> row : keyspaces.call(() -> read(keyspaces.table(keyspace), keys)))
            values.add(row.map(Row::value).orElse(null));
        return values;
    }

    private List<Optional<Row>> read(Table table, List<Bytes> keys) {
        if (table.policy().has(Trait.TRANSACTIONS)) {
            Map<Bytes, Row> found =
                    client.transact(
                            TransactionOptions.DEFAULT
                                    .withIsolation(Isolation.SNAPSHOT)
                                    .asLinearizable(),
                            snapshot -> snapshot.getAll(table, keys));
            return keys.stream().map(key -> Optional.ofNullable(found.get(key))).toList();
        }
        List<Optional<Row>> rows = new ArrayList<>();
        for (List<Bytes> some :
                keys.stream().gather(Gatherers.windowFixed(MAX_READS_IN_FLIGHT)).toList())
            for (var read : some.stream().map(table::getAsync).toList())
                rows.add(StepWaiter.join(read));
        return rows;
    }

    @Override
    public KvConversions.Fence fence(String keyspace) {
        return keyspaces.call(
                () -> new ClusterFence(client, keyspaces, client.table(keyspace).entry()));
    }

    @Override
    public void pause(long millis) {
        client.runtime().sleep(Duration.ofMillis(millis));
    }

    @Override
    public List<String> stalledFences() {
        long nowNanos = client.runtime().monotonicNanos();
        List<TableFence> running =
                keyspaces.call(new KnownFences(client)::all).stream()
                        .filter(fence -> fence.stage().isRunning())
                        .toList();
        firstSeenNanos.keySet().retainAll(running);
        List<TableId> stalled = new ArrayList<>();
        for (TableFence fence : running) {
            Duration most =
                    fence.stage() == TableFence.Stage.COPYING ? MAX_COPY_STEP : MAX_SWITCH_STEP;
            if (nowNanos - firstSeenNanos.computeIfAbsent(fence, _ -> nowNanos) > most.toNanos())
                stalled.add(fence.table());
        }
        if (stalled.isEmpty()) return List.of();
        Map<TableId, String> names = new TreeMap<>();
        keyspaces.call(client::tables).forEach(table -> names.put(table.id(), table.name()));
        for (TableFence fence : running)
            if (!names.containsKey(fence.table()))
                new ClusterFence(client, keyspaces, fence).endWithoutTable();
        return stalled.stream().filter(names::containsKey).map(names::get).toList();
    }
}
