package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.DatabaseIdentity;
import io.capstan.sql.store.KvTransaction;
import java.util.Optional;

/// Reads and creates a [DatabaseIdentity], apart from the session's transaction.
public record StoredIdentity(Database database) {
    public Optional<String> find() {
        return database.computeSeparately(separate ->
                DatabaseIdentity.in(
                        separate.get(database.keyspace(), DatabaseIdentity.KEY), database.name()));
    }

    public String findOrCreate() {
        return find().orElseGet(() -> database.computeSeparately(this::create));
    }

    private String create(KvTransaction transaction) {
        Bytes row =
                transaction.lock(
                        database.keyspace(),
                        DatabaseIdentity.KEY,
                        KvTransaction.LockMode.EXCLUSIVE);
        transaction.beginStatement();
        var _ = database.readCatalog(transaction); // Fails during a rename or restore.
        String id =
                DatabaseIdentity.in(row, database.name())
                        .orElse(database.name() + "." + Long.toHexString(database.unixMicros()));
        transaction.put(
                database.keyspace(),
                DatabaseIdentity.KEY,
                new DatabaseIdentity(id, database.name()).row());
        return id;
    }
}
