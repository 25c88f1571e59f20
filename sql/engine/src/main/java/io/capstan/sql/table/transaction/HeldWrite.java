package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The one row of a table without isolation that a block has written. It waits at the node until
/// the commit, so a rollback discards it, and only its own block sees it.
///
/// @param stored what the block found there, for compare-and-set
/// @param value null deletes the row
record HeldWrite(TableDefinition table, Bytes key, @Nullable Bytes stored, @Nullable Bytes value) {
    /// For whatever could take effect without the row, or the row without it.
    static SqlException refusalOfMore(TableDefinition table) {
        return SqlException.unsupported(
                        "writing a row of non-transactional table \""
                                + table.name()
                                + "\" together with other writes or row locks in one transaction")
                .withDetail(
                        "The table has no transactions, so a part of them could take effect alone.")
                .withHint("Commit after each row, or create the table with replication='raft'.");
    }

    Keyspace keyspace() {
        return table.storage().keyspace();
    }

    /// A page of its keyspace as the block sees it.
    KvPage over(KvScan scan, KvPage page) {
        List<KvPage.Entry> rows = new ArrayList<>(page.entries());
        rows.removeIf(row -> row.key().equals(key));
        if (value != null && belongsTo(scan, page)) {
            rows.add(new KvPage.Entry(key, value));
            rows.sort(Comparator.comparing(row -> routingKey(row.key())));
        }
        return new KvPage(rows, page.continuation());
    }

    private boolean belongsTo(KvScan scan, KvPage page) {
        Bytes place = routingKey(key);
        return key.compareTo(scan.from()) >= 0
                && (scan.to().isEmpty() || key.compareTo(scan.to()) < 0)
                && (scan.continuation() == null || place.compareTo(scan.continuation()) > 0)
                && (page.continuation() == null || place.compareTo(page.continuation()) <= 0);
    }

    private Bytes routingKey(Bytes rowKey) {
        return keyspace().ordered() ? rowKey : Partitioning.HASH.routingKey(rowKey);
    }

    void send(KvDatabase store) {
        String name = keyspace().name();
        if (keyspace().conditional()) {
            if (store.compareAndSet(name, key, stored, value)) return;
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "could not serialize access due to concurrent update");
        }
        if (value == null) store.delete(name, key, null);
        else store.put(name, key, value, null);
    }
}
