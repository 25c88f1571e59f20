package io.capstan.sql.session;

import io.capstan.sql.activity.LocalStatements;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.Signal;
import io.capstan.sql.activity.StatementDirectory;
import io.capstan.sql.activity.StatementRun;
import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The sessions of one [TestDatabase], numbered from 1.
final class TestDirectory implements SessionDirectory {
    private final Map<Integer, SessionActivity> open = new ConcurrentHashMap<>();
    private final AtomicInteger lastProcessId = new AtomicInteger();

    final List<String> log = new CopyOnWriteArrayList<>();
    private final StatementDirectory statements =
            new LocalStatements() {
                @Override
                public synchronized void completed(StatementRun run) {
                    super.completed(run);
                }

                @Override
                public void log(String line) {
                    log.add(line);
                }
            };

    @Override
    public StatementDirectory statements() {
        return statements;
    }

    int newProcessId() {
        return lastProcessId.incrementAndGet();
    }

    @Override
    public void register(SessionActivity session) {
        open.put(session.processId(), session);
    }

    @Override
    public void unregister(SessionActivity session) {
        open.remove(session.processId());
    }

    @Override
    public List<SessionReport> sessions(
            boolean withLocks, WaitLimit limit, Consumer<String> warnings) {
        return open.values().stream()
                .map(session -> session.report(SessionReport.Origin.NONE, withLocks))
                .toList();
    }

    @Override
    public Signal.Result send(Signal signal, WaitLimit limit, Consumer<String> warnings) {
        SessionActivity session = open.get(signal.processId());
        return session == null ? Signal.Result.NOT_FOUND : session.receive(signal);
    }
}
