package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvDirectRead;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.KvSubscription;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The store of one session. All its transactions report their locks, whichever part of the engine
/// takes them.
public record TrackedStore(KvDatabase store, SessionActivity session) implements KvDatabase {
    @Override
    public KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        return new TrackedTransaction(store.begin(isolation, readOnly, level, limit), session);
    }

    @Override
    public String createKeyspace(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory) {
        return store.createKeyspace(name, options, placement, directory);
    }

    @Override
    public String createKeyspace(String name, Map<String, String> options) {
        return store.createKeyspace(name, options);
    }

    @Override
    public KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit) {
        return store.subscribe(keyspace, inbox, limit);
    }

    @Override
    public KvShards shards() {
        return store.shards();
    }

    @Override
    public KvReplicas replicas() {
        return store.replicas();
    }

    @Override
    public boolean isKnownToAllow(Feature feature) {
        return store.isKnownToAllow(feature);
    }

    @Override
    public boolean allows(Feature feature) {
        return store.allows(feature);
    }

    @Override
    public void require(Feature feature, String what) {
        store.require(feature, what);
    }

    @Override
    public ProtocolRegistry protocols() {
        return store.protocols();
    }

    @Override
    public int systemVoters() {
        return store.systemVoters();
    }

    @Override
    public TablePolicy policy(String keyspace) {
        return store.policy(keyspace);
    }

    @Override
    public void alterKeyspace(String name, Map<String, String> options, WaitLimit limit) {
        store.alterKeyspace(name, options, limit);
    }

    @Override
    public void awaitBackups(WaitLimit limit) {
        store.awaitBackups(limit);
    }

    @Override
    public void dropKeyspace(String name) {
        store.dropKeyspace(name);
    }

    @Override
    public Optional<PinnedKeyspace> pin(String name) {
        return store.pin(name);
    }

    @Override
    public List<Keyspace> keyspaces() {
        return store.keyspaces();
    }

    @Override
    public List<Keyspace> keyspacesAtHand() {
        return store.keyspacesAtHand();
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key, @Nullable Consistency level) {
        return store.get(keyspace, key, level);
    }

    @Override
    public @Nullable Bytes getNewestAtHand(String keyspace, Bytes key) {
        return store.getNewestAtHand(keyspace, key);
    }

    @Override
    public KvPage scan(KvScan scan, @Nullable Consistency level) {
        return store.scan(scan, level);
    }

    @Override
    public @Nullable Bytes getAt(String keyspace, Bytes key, ReadLevel level) {
        return store.getAt(keyspace, key, level);
    }

    @Override
    public KvPage scanAt(KvScan scan, ReadLevel level) {
        return store.scanAt(scan, level);
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value, @Nullable Consistency level) {
        store.put(keyspace, key, value, level);
    }

    @Override
    public void delete(String keyspace, Bytes key, @Nullable Consistency level) {
        store.delete(keyspace, key, level);
    }

    @Override
    public KvConversions conversions() {
        return store.conversions();
    }

    @Override
    public KvIngest ingest(String keyspace, WaitLimit limit) {
        return store.ingest(keyspace, limit);
    }

    @Override
    public boolean compareAndSet(
            String keyspace, Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        return store.compareAndSet(keyspace, key, expected, value);
    }

    @Override
    public @Nullable Bytes getAndUpdate(
            String keyspace, Bytes key, Function<@Nullable Bytes, Bytes> change, WaitLimit limit) {
        return store.getAndUpdate(keyspace, key, change, limit);
    }

    @Override
    public KvCells cells(String main, WaitLimit limit) {
        return store.cells(main, limit);
    }

    @Override
    public @Nullable KvDirectRead readDirectly(
            String keyspace, long catalogVersion, KvDirectRead.Request request, WaitLimit limit) {
        return store.readDirectly(keyspace, catalogVersion, request, limit);
    }

    @Override
    public BooleanSupplier watchName(String keyspace) {
        return store.watchName(keyspace);
    }
}
