package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.Catalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The row that writers of a table expect when they commit. It holds the table's version. A fence
/// is any other value.
record TableVersionRow(int tableOid, String keyspace, long version) {
    static TableVersionRow of(TableDefinition table) {
        return new TableVersionRow(table.oid(), table.storage().keyspace().name(), table.version());
    }

    /// Quorum tables have no commits to check, and key-value tables no definition to change.
    static boolean existsFor(TableDefinition table) {
        return table.storage().keyspace().transactional() && !table.storage().isKeyValueTable();
    }

    boolean isCurrentIn(Catalog catalog) {
        return catalog.entry(tableOid).orElse(null) instanceof TableDefinition table
                && table.version() == version;
    }

    void expect(KvTransaction transaction) {
        transaction.expect(keyspace, key(), Bytes.ofLong(version));
    }

    /// Writes the version, which also removes a fence.
    void write(KvTransaction transaction) {
        transaction.put(keyspace, key(), Bytes.ofLong(version));
    }

    void delete(KvTransaction transaction) {
        transaction.delete(keyspace, key());
    }

    /// Sets the fence, unless the table has another version by now.
    void setFence(KvTransaction transaction, int fenceId) {
        if (Database.version(lock(transaction)) == version)
            transaction.put(keyspace, key(), fence(fenceId));
    }

    /// Locks the row, and tells whether it holds this fence.
    boolean hasFence(KvTransaction transaction, int fenceId) {
        return Objects.equals(lock(transaction), fence(fenceId));
    }

    /// Removes the fence of a schema change that ended without removing it.
    void removeAnyFence(KvTransaction transaction) {
        // A lock writes its row again, which would fail every open writer of the table.
        if (!isFence(transaction.get(keyspace, key()))) return;
        Bytes value = lock(transaction);
        if (isFence(value)) transaction.put(keyspace, key(), Bytes.ofLong(Database.version(value)));
    }

    private static boolean isFence(@Nullable Bytes value) {
        return value != null && value.length() > Long.BYTES;
    }

    private @Nullable Bytes lock(KvTransaction transaction) {
        return transaction.lock(keyspace, key(), KvTransaction.LockMode.EXCLUSIVE);
    }

    private Bytes fence(int fenceId) {
        return new WireWriter().i64(version).i32(fenceId).take();
    }

    private Bytes key() {
        return StorageKeys.tableVersion(tableOid);
    }
}
