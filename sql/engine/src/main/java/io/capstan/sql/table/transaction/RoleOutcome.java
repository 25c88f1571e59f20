package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvTransaction;

/// The row that says whether a transaction which has changed the roles of a secure cluster has
/// committed. The transaction writes it. Whoever finds it absent and unlocked writes that it has
/// failed, after which it cannot commit.
public record RoleOutcome(Database database, String name) {
    private static final Bytes PREFIX = StorageKeys.prefix(0).concat(Bytes.utf8("u/"));
    private static final Bytes COMMITTED = Bytes.utf8("committed");
    private static final Bytes FAILED = Bytes.utf8("failed");

    public void writeIn(SqlTransaction transaction) {
        var _ = decide(transaction.storeForOtherWrites(), COMMITTED);
    }

    /// Waits for the transaction's end. Without its database, the outcome is lost and the roles
    /// stay.
    public boolean hasFailed() {
        return database.store().pin(database.keyspace()).isPresent()
                && database.computeSeparately(separate -> decide(separate, FAILED)).equals(FAILED);
    }

    public void forget() {
        database.runSeparately(separate -> separate.delete(database.keyspace(), key()));
    }

    private Bytes decide(KvTransaction transaction, Bytes wanted) {
        Bytes found =
                transaction.lock(database.keyspace(), key(), KvTransaction.LockMode.EXCLUSIVE);
        if (found != null) return found;
        transaction.put(database.keyspace(), key(), wanted);
        return wanted;
    }

    private Bytes key() {
        return PREFIX.concat(Bytes.utf8(name));
    }
}
