package io.capstan.server.postgres;

import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.UndoRecord;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.Engine;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Settles each [UndoRecord] that stays for a second, as after the crash of its node.
record UndecidedRoles(Engine engine, KvDatabase store, AccessPolicy policy) implements WaitLimit {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// Runs until its thread is interrupted.
    void keepSettling() {
        List<UndoRecord> earlier = List.of();
        while (!Thread.currentThread().isInterrupted()) {
            List<UndoRecord> found = UndoRecord.allIn(policy.roles());
            found.stream().filter(earlier::contains).forEach(this::settle);
            earlier = found;
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private void settle(UndoRecord record) {
        try {
            engine.settleRoles(store, policy, record, this);
        } catch (KvException | SqlException _) {
            // Another node was first, or the next round tries again.
        }
    }

    @Override
    public void check() {}

    @Override
    public long lockTimeoutMillis() {
        return 10 * PAUSE.toMillis();
    }
}
