package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.Traffic;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvShards;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Notes the requests of a reader, and the shards that they go to. The keys of one request go to
/// their shards at once, and a page or a part of a scan lies within one shard.
public record CountedRows(
        RowStore rows, TableDefinition table, List<KvShards.Shard> shards, Traffic traffic)
        implements RowStore {
    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        count(keys, keyspace().transactional());
        return rows.getAll(keys);
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        count(keys, lock.waitPolicy() == RowLock.WaitPolicy.WAIT);
        return rows.lock(keys, lock);
    }

    @Override
    public List<@Nullable Bytes> getChunks(List<Bytes> keys) {
        count(keys, true);
        return rows.getChunks(keys);
    }

    @Override
    public KvPage scan(KvScan scan) {
        Bytes first =
                keyspace().ordered()
                        ? routingKey(scan.from())
                        : CellLayout.withRoutingKeys(table, scan).from();
        traffic.countRoundTrips(1);
        addShardOf(Objects.requireNonNullElse(scan.continuation(), first));
        return rows.scan(scan);
    }

    @Override
    public KvPendingPart startScan(RowsToRead.Part part) {
        traffic.countRoundTrips(1);
        KvPendingPart pending = rows.startScan(part);
        return () -> {
            Optional<TransactionResult.PartRead> answer = pending.take();
            answer.ifPresent(read -> addShardOf(read.page().routingKeys().from()));
            return answer;
        };
    }

    private void count(List<Bytes> keys, boolean atOnce) {
        traffic.countRoundTrips(atOnce ? Math.min(1, keys.size()) : keys.size());
        for (Bytes key : keys) addShardOf(routingKey(key));
    }

    private Bytes routingKey(Bytes key) {
        return keyspace().ordered()
                ? PartitionedKeys.stored(keyspace().name(), key)
                : CellLayout.routingKey(table, key);
    }

    private Keyspace keyspace() {
        return table.storage().keyspace();
    }

    private void addShardOf(Bytes routingKey) {
        for (KvShards.Shard shard : shards) {
            if (shard.range().contains(routingKey)) traffic.addShard(shard.id());
        }
    }

    @Override
    public boolean scansAtShards() {
        return rows.scansAtShards();
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return rows.scanVerified(scan);
    }

    @Override
    public void prepareToLock() {
        rows.prepareToLock();
    }

    @Override
    public boolean locksWithoutRisk(Bytes key, RowLock lock) {
        return rows.locksWithoutRisk(key, lock);
    }

    @Override
    public void undoLock(List<Bytes> keys) {
        rows.undoLock(keys);
    }

    @Override
    public void requireSameTable() {
        rows.requireSameTable();
    }

    @Override
    public boolean anyMoved(List<Bytes> keys) {
        return rows.anyMoved(keys);
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        rows.write(values);
    }
}
