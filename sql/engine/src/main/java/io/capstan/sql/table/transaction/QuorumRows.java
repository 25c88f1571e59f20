package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keyspace of a table without transactions during one statement, which may write one row.
///
/// There are no locks. If the table has compare-and-set, the write succeeds only if the row still
/// has the value that was read. Otherwise the table's conflict rule decides between writers.
final class QuorumRows implements RowStore {
    private final KvDatabase store;
    private final Keyspace keyspace;
    private final @Nullable Consistency level;
    private final Map<Bytes, @Nullable Bytes> readForWrite = new LinkedHashMap<>();

    QuorumRows(KvDatabase store, Keyspace keyspace, @Nullable Consistency level) {
        this.store = store;
        this.keyspace = keyspace;
        this.level = level;
    }

    static SqlException refusalInBlock(TableDefinition table) {
        return SqlException.unsupported(
                        "using non-transactional table \""
                                + table.name()
                                + "\" inside a transaction block")
                .withDetail("Its replication protocol cannot commit several statements together.")
                .withHint(
                        "Run the statement in autocommit mode, or create the table with"
                                + " replication='raft'.");
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(store.get(keyspace.name(), key, level));
        return values;
    }

    @Override
    public KvPage scan(KvScan scan) {
        return store.scan(scan, level);
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        throw Invariant.violation(
                "keyspace %s has a foreign key but no transactions", keyspace.name());
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) {
            if (!readForWrite.containsKey(key)) {
                if (!readForWrite.isEmpty()) throw severalRows();
                readForWrite.put(key, store.get(keyspace.name(), key, level));
            }
            values.add(readForWrite.get(key));
        }
        return values;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        if (values.size() > 1) throw severalRows();
        values.forEach(this::writeRow);
    }

    private void writeRow(Bytes key, @Nullable Bytes value) {
        if (keyspace.conditional()) {
            if (store.compareAndSet(keyspace.name(), key, readForWrite.get(key), value)) return;
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "could not serialize access due to concurrent update");
        }
        if (value == null) store.delete(keyspace.name(), key, level);
        else store.put(keyspace.name(), key, value, level);
    }

    private static SqlException severalRows() {
        return SqlException.unsupported(
                        "writing several rows of a non-transactional table in one statement")
                .withDetail("The table has no transactions, so the statement could not be atomic.")
                .withHint("Write one row per statement, and do not change its primary key.");
    }
}
