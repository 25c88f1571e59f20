package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keyspace of a table without isolation during one statement, which may write one row.
///
/// There are no locks. If the table has compare-and-set, the write succeeds only if the row still
/// has the value that was read. Otherwise the table's conflict rule decides between writers.
final class QuorumRows implements RowStore {
    private final KvDatabase store;
    private final QuorumWrites writes;
    private final TableDefinition table;
    private final boolean inBlock;
    private final Keyspace keyspace;
    private final ReadLevel level;
    private final Map<Bytes, @Nullable Bytes> readForWrite = new LinkedHashMap<>();
    private boolean isReadCurrent;

    QuorumRows(
            SqlTransaction transaction, TableDefinition table, ReadLevel level, boolean inBlock) {
        this.store = transaction.database().store();
        this.writes = transaction.quorumWrites();
        this.table = table;
        this.keyspace = table.storage().keyspace();
        this.level = level;
        this.inBlock = inBlock;
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(get(key, levelOfSearch()));
        return values;
    }

    /// Compare-and-set checks only the writes that are sent, and not the rows that a search missed.
    private ReadLevel levelOfSearch() {
        return writes.isTarget(keyspace) ? level.forWrite() : level;
    }

    private @Nullable Bytes get(Bytes key, ReadLevel at) {
        HeldWrite held = writes.heldIn(keyspace);
        return held != null && held.key().equals(key)
                ? held.value()
                : store.getAt(keyspace.name(), key, at);
    }

    @Override
    public KvPage scan(KvScan scan) {
        KvPage page = store.scanAt(scan, levelOfSearch());
        HeldWrite held = writes.heldIn(keyspace);
        return held == null ? page : held.over(scan, page);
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
            if (!readForWrite.isEmpty() && !readForWrite.containsKey(key)) throw severalRows();
            // The statements of a routine share this object, and may have written the row since.
            readForWrite.put(
                    key, isReadCurrent ? readForWrite.get(key) : get(key, level.forWrite()));
            isReadCurrent = writes.heldIn(keyspace) == null;
            values.add(readForWrite.get(key));
        }
        return values;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        if (values.size() > 1) throw severalRows();
        if (!values.isEmpty()) store.replicas().dependOnToken(keyspace.name(), level);
        isReadCurrent &= values.isEmpty();
        values.forEach((Bytes key, @Nullable Bytes value) ->
                writes.write(new HeldWrite(table, key, readForWrite.get(key), value), inBlock));
    }

    private static SqlException severalRows() {
        return SqlException.unsupported(
                        "writing several rows of a non-transactional table in one statement")
                .withDetail("The table has no transactions, so the statement could not be atomic.")
                .withHint("Write one row per statement, and do not change its primary key.");
    }
}
