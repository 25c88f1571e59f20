package io.capstan.server.postgres;

import io.capstan.core.access.Roles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.Engine;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Removes the stored settings and the privileges of the roles that `capstan user drop` or the Java
/// client has dropped. SQL's DROP ROLE does that itself.
record RoleSettingsCleanup(Engine engine, KvDatabase store, Supplier<Roles> roles)
        implements WaitLimit {
    private static final Duration PAUSE = Duration.ofSeconds(10);

    /// After this many, the log says what is left to do.
    private static final int MAX_ATTEMPTS = 30;

    void request(List<String> dropped) {
        if (!dropped.isEmpty()) Thread.startVirtualThread(() -> run(dropped));
    }

    private void run(List<String> dropped) {
        List<String> left = dropped;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS && !left.isEmpty(); attempt++) {
            try {
                engine.forgetRoles(store, left, this);
                return;
            } catch (KvException | SqlException _) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            // A role that was created again meanwhile may have new settings.
            left = left.stream().filter(role -> roles.get().find(role).isEmpty()).toList();
        }
        System.getLogger("capstan.sql")
                .log(
                        System.Logger.Level.WARNING,
                        "stored settings and privileges of the dropped roles {0} may remain; see"
                                + " pg_db_role_setting",
                        dropped);
    }

    @Override
    public void check() {}

    @Override
    public long lockTimeoutMillis() {
        return PAUSE.toMillis();
    }
}
