package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.notification.NotificationBatch;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import org.jspecify.annotations.Nullable;

/// Commits a [NotificationBatch] together with its transaction.
public final class NotificationWrites {
    /// After this many conflicts, the commit of a batch alone fails with 40001.
    private static final int MAX_ATTEMPTS = 10;

    private NotificationWrites() {}

    /// A transaction that has not written may be unable to, and has nothing that must be atomic
    /// with the batch. So the batch then follows in a transaction of its own.
    ///
    /// @param commit commits `open`
    public static void commit(
            NotificationBatch batch,
            Database database,
            @Nullable SqlTransaction open,
            Runnable commit) {
        if (open != null && open.writesOrLocks()) {
            write(batch, database, open.store());
            commit.run();
            return;
        }
        commit.run();
        if (batch.notifications().isEmpty())
            database.runSeparately(separate -> write(batch, database, separate));
        else sendAtMostOnce(batch, database);
    }

    private static void sendAtMostOnce(NotificationBatch batch, Database database) {
        for (int attempt = 1; ; attempt++) {
            KvTransaction separate =
                    database.begin(Isolation.READ_COMMITTED, false, null, database.waitLimit());
            try {
                write(batch, database, separate);
                separate.commit();
                return;
            } catch (KvException failure) {
                if (!failure.isConflict() || attempt == MAX_ATTEMPTS) throw failure;
            } finally {
                separate.rollback();
            }
        }
    }

    private static void write(NotificationBatch batch, Database database, KvTransaction writer) {
        for (Bytes key : batch.keys()) writer.delete(database.keyspace(), key);
    }
}
