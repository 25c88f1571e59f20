package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The feeds and fences of a [MemoryKvDatabase]. A feed compares the rows with those that it has
/// delivered, and delivers one at a time. Fences stop nobody.
public final class MemoryConversions implements KvConversions {
    /// One of them runs after each delivered row.
    public final Queue<Runnable> afterRows = new ArrayDeque<>();

    private final MemoryKvDatabase database;
    private final Map<String, TableFence.Stage> stages = new TreeMap<>();

    MemoryConversions(MemoryKvDatabase database) {
        this.database = database;
    }

    @Override
    public boolean canFollow(String keyspace) {
        return FeedSupport.obstacle(database.policy(keyspace)).isEmpty();
    }

    @Override
    public KvConversions.Changes follow(String keyspace, KeyRange keys) {
        var all = new KvScan(keyspace, keys.from(), keys.until(), Integer.MAX_VALUE, null);
        Map<Bytes, @Nullable Bytes> delivered = new TreeMap<>();
        return new KvConversions.Changes() {
            @Override
            public void catchUp(
                    Consumer<List<KvConversions.Change>> rows, Consumer<Optional<String>> onIdle) {
                Map<Bytes, @Nullable Bytes> now = new TreeMap<>();
                delivered.keySet().forEach(key -> now.put(key, null));
                new KvCursor(scan -> database.scan(scan, null), all)
                        .readAll()
                        .forEach(row -> now.put(row.key(), row.value()));
                now.forEach((key, value) -> {
                    boolean isFirst = !delivered.containsKey(key);
                    if (Objects.equals(delivered.put(key, value), value)) return;
                    rows.accept(List.of(new KvConversions.Change(key, value, isFirst)));
                    if (!afterRows.isEmpty()) afterRows.remove().run();
                });
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(database.get(keyspace, key, null));
        return values;
    }

    @Override
    public KvConversions.Fence fence(String keyspace) {
        return new KvConversions.Fence() {
            @Override
            public TableFence.Stage stage() {
                return stages.getOrDefault(keyspace, TableFence.Stage.OPEN);
            }

            @Override
            public void set(TableFence.Stage next) {
                stages.put(keyspace, next);
            }

            @Override
            public Optional<String> obstacle() {
                return Optional.empty();
            }
        };
    }

    @Override
    public List<String> stalledFences() {
        return stages.keySet().stream().filter(name -> fence(name).stage().isRunning()).toList();
    }

    @Override
    public void pause(long millis) {}
}
