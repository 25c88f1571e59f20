package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import java.util.Objects;

/// The rows by which a session proves that it still holds its advisory locks. A lock has one row
/// for its exclusive holder, or one for each shared holder.
///
/// Whoever has got a lock from the store removes the rows of those who would have kept it out: they
/// have lost theirs. Each side's commit verifies what it saw of the other, so rows of both kinds
/// never exist together.
record AdvisoryOwners(String keyspace, Bytes token) {
    /// The second half of a long name never begins with this byte.
    private static final Bytes SHARED = Bytes.utf8("s");

    Bytes row(Bytes name, LockMode mode) {
        Bytes exclusive = StorageKeys.advisoryOwner(name);
        return mode == LockMode.EXCLUSIVE ? exclusive : exclusive.concat(SHARED).concat(token);
    }

    boolean has(Bytes name, LockMode mode, KvTransaction reader) {
        return Objects.equals(token, reader.get(keyspace, row(name, mode)));
    }

    void claim(Bytes name, LockMode mode, KvTransaction writer) {
        Bytes exclusive = StorageKeys.advisoryOwner(name);
        if (mode == LockMode.EXCLUSIVE) {
            KvScan sharers =
                    KvScan.ofPrefix(keyspace, exclusive.concat(SHARED), KvCursor.MAX_PAGE_ROWS);
            for (KvPage.Entry lost : new KvCursor(writer::scanVerified, sharers).readAll())
                writer.delete(keyspace, lost.key());
        } else if (writer.lock(keyspace, exclusive, LockMode.SHARED) != null) {
            writer.delete(keyspace, exclusive);
        }
        writer.put(keyspace, row(name, mode), token);
    }

    /// Replaces the session's shared row. If that is gone, the lock was lost during the wait.
    void strengthen(Bytes name, KvTransaction writer) {
        if (!has(name, LockMode.SHARED, writer) && !has(name, LockMode.EXCLUSIVE, writer))
            throw AdvisoryLocks.loss();
        claim(name, LockMode.EXCLUSIVE, writer);
    }

    /// The opposite. A session that has lost the lock gets no row.
    void weaken(Bytes name, KvTransaction writer) {
        if (!has(name, LockMode.EXCLUSIVE, writer)) return;
        writer.delete(keyspace, row(name, LockMode.EXCLUSIVE));
        writer.put(keyspace, row(name, LockMode.SHARED), token);
    }

    void remove(Bytes name, LockMode mode, KvTransaction writer) {
        if (has(name, mode, writer)) writer.delete(keyspace, row(name, mode));
    }
}
