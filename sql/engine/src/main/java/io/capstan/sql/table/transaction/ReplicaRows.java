package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicaReads;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A table with isolation, read outside the snapshot at any replica that can prove the level.
///
/// The table's version is read before and after its rows. In between, no rewrite can still be
/// loading them and no cleaner removing them.
///
/// @param primers for a read at `eventual` before each read. It gives the session a position in a
///   shard that it has never used, which could otherwise prove a session level only by a time that
///   it no longer hears of.
/// @param afterRead may end the attempt
record ReplicaRows(
        TableDefinition table,
        KvReplicaReads reads,
        ReadLevel level,
        @Nullable Supplier<KvReplicaReads> primers,
        Runnable afterRead)
        implements RowStore {
    void requireVersion() {
        if (!TableVersionRow.existsFor(table)) return;
        TableVersionRow row = TableVersionRow.of(table);
        if (!row.hasVersion(
                this.<@Nullable Bytes>read(
                        (from, at) -> from.getInOrder(keyspace(), row.key(), at))))
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "the replica has another definition of table \"" + table.name() + "\"");
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        List<Bytes> stored =
                keys.stream().map(key -> PartitionedKeys.stored(keyspace(), key)).toList();
        return read((from, at) -> from.getAll(keyspace(), stored, at));
    }

    @Override
    public KvPage scan(KvScan scan) {
        return PartitionedScan.read(scan, stored -> read((from, at) -> from.scan(stored, at)));
    }

    private <T extends @Nullable Object> T read(BiFunction<KvReplicaReads, ReadLevel, T> read) {
        if (primers != null) {
            try {
                var _ = read.apply(primers.get(), ReadLevel.of(Consistency.EVENTUAL));
            } catch (KvException _) {
                // The table's floor may forbid that level.
            }
        }
        T result = read.apply(reads, level);
        afterRead.run();
        return result;
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        throw refusalOfWrite();
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        throw refusalOfWrite();
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        throw refusalOfWrite();
    }

    static KvException refusalOfWrite() {
        return new KvException(
                KvException.Kind.UNAVAILABLE,
                "the transaction has read from a replica without a majority, and can neither write nor lock; retry when more nodes are up");
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }
}
