package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a commit with rows of available tables and other writes has read in the main keyspace, and
/// must still find there: the [StorageKeys#BATCH_GUARD], and the definitions of these tables.
record CommitBasis(
        SqlCatalog catalog, String main, List<Bytes> keys, List<@Nullable Bytes> values) {
    static CommitBasis read(
            Database database, KvTransaction transaction, Collection<Integer> tableOids) {
        List<Bytes> keys =
                new ArrayList<>(List.of(StorageKeys.CATALOG_VERSION, StorageKeys.BATCH_GUARD));
        tableOids.forEach(oid -> keys.add(StorageKeys.catalogEntry(oid)));
        transaction.beginStatement();
        List<@Nullable Bytes> values = transaction.getAll(database.keyspace(), keys);
        return new CommitBasis(
                database.readCatalog(transaction, values.getFirst()),
                database.keyspace(),
                keys.subList(1, keys.size()),
                values.subList(1, keys.size()));
    }

    /// Call it just before the commit.
    void expect(KvTransaction transaction) {
        for (int i = 0; i < keys.size(); i++) transaction.expect(main, keys.get(i), values.get(i));
    }

    /// The same for a commit that reads first, which would use up expectations.
    void lock(KvTransaction transaction) {
        if (!transaction.lockAll(main, keys, KvTransaction.LockMode.SHARED).equals(values))
            throw SchemaChange.conflict();
    }
}
