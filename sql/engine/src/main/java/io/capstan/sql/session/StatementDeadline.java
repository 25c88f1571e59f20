package io.capstan.sql.session;

import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.LockOwner;
import io.capstan.sql.store.WaitLimit;

/// Ends the running statement when it is cancelled or `statement_timeout` has passed.
final class StatementDeadline implements WaitLimit {
    private static final long NO_DEADLINE = Long.MAX_VALUE;
    private static final long SLEEP_STEP_MILLIS = 10;

    private final Environment environment;
    private final Settings settings;
    private final SqlClient client;
    private final SessionActivity activity;
    private final LoopBudget loop = new LoopBudget();
    private final LockOwner owner = new LockOwner();
    private boolean running;
    private long startMicros;
    private long endMicros = NO_DEADLINE;

    StatementDeadline(
            Environment environment,
            Settings settings,
            SqlClient client,
            SessionActivity activity) {
        this.activity = activity;
        this.environment = environment;
        this.settings = settings;
        this.client = client;
    }

    SqlClient client() {
        return client;
    }

    LoopBudget loop() {
        return loop;
    }

    void start() {
        long timeoutMillis = settings.parsed().statementTimeoutMillis();
        running = true;
        startMicros = environment.unixMicros();
        endMicros = timeoutMillis == 0 ? NO_DEADLINE : startMicros + timeoutMillis * 1000;
    }

    /// The time that a client takes between two fetches of a portal does not count.
    void resume() {
        if (!running) start();
    }

    void stop() {
        running = false;
        endMicros = NO_DEADLINE;
    }

    long startMicros() {
        return running ? startMicros : environment.unixMicros();
    }

    void sleep(long millis) {
        for (long left = millis; left > 0; left -= SLEEP_STEP_MILLIS) {
            environment.sleep(Math.min(left, SLEEP_STEP_MILLIS));
            check();
        }
    }

    @Override
    public void check() {
        loop.countCheck();
        activity.check();
        if (client.isCancelled())
            throw new SqlException(
                    SqlState.QUERY_CANCELED, "canceling statement due to user request");
        if (endMicros != NO_DEADLINE && environment.unixMicros() >= endMicros)
            throw new SqlException(
                    SqlState.QUERY_CANCELED, "canceling statement due to statement timeout");
    }

    @Override
    public LockOwner owner() {
        return owner;
    }

    @Override
    public long lockTimeoutMillis() {
        return settings.parsed().lockTimeoutMillis();
    }

    @Override
    public boolean maySuspend() {
        return loop.maySuspend();
    }

    @Override
    public void requireThread() {
        loop.requireThread();
    }

    @Override
    public boolean waitsForAbsentNodes() {
        return settings.get(Setting.WAIT_FOR_ABSENT_NODES).equals("on");
    }

    @Override
    public void explainWait(String reason) {
        settings.notice(Notice.warning(SqlState.WARNING, reason));
    }
}
