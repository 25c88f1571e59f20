package io.capstan.sql.ddl;

import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.SessionReport.Progress;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sql.table.transaction.OnlineTable;
import io.capstan.sql.table.write.CommandProgress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Waits for the transactions that are open now and may still write a table by an earlier
/// definition. One that it misses, on a node that does not answer, fails later with 40001.
final class OpenWriters {

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 250;

    /// A block notes its start just after its session has reported the first statement.
    private static final long START_MARGIN_MICROS = 10_000;

    private final OnlineSteps.Session session;
    private final OnlineTable table;
    private final Map<Integer, Progress> atStart = new LinkedHashMap<>();
    private long waitedMillis;

    OpenWriters(OnlineSteps.Session session, OnlineTable table) {
        this.session = session;
        this.table = table;
    }

    void await(String phase, Runnable whileWaiting) {
        List<SessionReport> writers = session.otherSessions();
        writers.forEach(other -> atStart.put(other.processId(), other.progress()));
        writers = stillOpen(writers);
        int total = writers.size();
        CommandProgress progress = session.context().progress();
        progress.beginPhase(phase, total);
        while (!writers.isEmpty()) {
            progress.update(Math.max(0, total - writers.size()), writers.getFirst().processId());
            whileWaiting.run();
            pause();
            writers = stillOpen(session.otherSessions());
        }
    }

    private void pause() {
        long timeoutMillis = table.database().waitLimit().lockTimeoutMillis();
        if (timeoutMillis > 0 && waitedMillis >= timeoutMillis)
            throw new SqlException(
                    SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
        long millis = Math.clamp(waitedMillis / 2, FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
        session.sleep(millis);
        waitedMillis += millis;
    }

    private List<SessionReport> stillOpen(List<SessionReport> sessions) {
        return sessions.stream().filter(this::mayWriteByEarlierDefinition).toList();
    }

    /// Times are compared only with those of the same session, and so of the same clock.
    private boolean mayWriteByEarlierDefinition(SessionReport other) {
        Progress then = atStart.get(other.processId());
        Progress now = other.progress();
        if (then == null
                || then.transactionStartMicros() == 0
                || now.transactionStartMicros() == 0
                || now.transactionStartMicros() > then.stateChangeMicros() + START_MARGIN_MICROS
                || isConcurrentBuild(other)) return false;
        int oid = table.definition().oid();
        boolean isSameStatement =
                now.state() == SessionReport.State.ACTIVE
                        && now.queryStartMicros() == then.queryStartMicros();
        return isSameStatement
                || waitedMillis < OnlineTable.UNCHECKED_WRITE_MILLIS
                || other.work().writtenTableOids().contains(oid)
                || other.tableLocks().stream()
                        .anyMatch(lock ->
                                lock.oid() == oid && lock.mode() != TableLockMode.ACCESS_SHARE);
    }

    /// Two of them would wait for each other.
    private static boolean isConcurrentBuild(SessionReport other) {
        CommandProgress.Report command = other.work().command();
        return command != null && command.command().endsWith(ConcurrentIndexes.SUFFIX);
    }
}
