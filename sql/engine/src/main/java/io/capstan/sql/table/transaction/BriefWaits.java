package io.capstan.sql.table.transaction;

import io.capstan.sql.store.KvException;
import io.capstan.sql.store.LockOwner;
import io.capstan.sql.store.WaitLimit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The limit of a transaction whose statement has something better to do than to wait for a silent
/// leader.
final class BriefWaits implements WaitLimit {
    private static final long PATIENCE_MICROS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final Database database;
    private long endMicros = NEVER;

    BriefWaits(Database database) {
        this.database = database;
    }

    /// After a failure the transaction has a request under way, and can only be rolled back.
    <T extends @Nullable Object> T limit(Supplier<T> read) {
        endMicros = database.unixMicros() + PATIENCE_MICROS;
        try {
            return read.get();
        } finally {
            endMicros = NEVER;
        }
    }

    @Override
    public void check() {
        database.waitLimit().check();
        if (endMicros != NEVER && database.unixMicros() >= endMicros)
            throw new KvException(
                    KvException.Kind.UNAVAILABLE, "a leader has not answered in time");
    }

    @Override
    public long lockTimeoutMillis() {
        return database.waitLimit().lockTimeoutMillis();
    }

    @Override
    public @Nullable LockOwner owner() {
        return database.waitLimit().owner();
    }

    @Override
    public boolean maySuspend() {
        return database.waitLimit().maySuspend();
    }

    @Override
    public void requireThread() {
        database.waitLimit().requireThread();
    }
}
