package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvTransaction;
import org.jspecify.annotations.Nullable;

/// A row that tells the background cleaner that a long load is still running. The catalog's lock
/// says so too, but is lost whenever the first shard gets another leader; the cleaner would then
/// take the loaded storage for garbage, and make the load's commit fail.
///
/// It only delays the cleaner, so a wrong clock does no harm.
public final class LoadHeartbeat {
    public static final Bytes KEY = StorageKeys.prefix(0).concat(Bytes.utf8("h"));

    /// A load of fewer bytes is cheap to repeat, and writes no heartbeat.
    private static final long MIN_BYTES = 64 << 10;

    private static final long INTERVAL_MICROS = 10_000_000;

    /// After this time without a heartbeat, the cleaner relies on the lock alone.
    private static final long VALID_MICROS = 120_000_000;

    private final Database database;
    private long bytes;
    private long nextMicros;

    LoadHeartbeat(Database database) {
        this.database = database;
    }

    public static boolean isRecent(@Nullable Bytes row, long nowMicros) {
        return row != null && Math.abs(nowMicros - row.longAt(0)) < VALID_MICROS;
    }

    void loaded(long moreBytes) {
        bytes += moreBytes;
        long now = database.unixMicros();
        if (bytes < MIN_BYTES || now < nextMicros) return;
        nextMicros = now + INTERVAL_MICROS;
        database.runSeparately(
                separate -> separate.put(database.keyspace(), KEY, Bytes.ofLong(now)));
    }

    void endWithCommit(KvTransaction transaction) {
        if (bytes >= MIN_BYTES) transaction.delete(database.keyspace(), KEY);
    }
}
