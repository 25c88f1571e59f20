package io.capstan.sql.session;

import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Keeps an index build that no user has asked for from failing or stopping the users'
/// transactions. It ends the build with 55P03 instead, and a later search starts it again.
///
/// A transaction fails with 40001 if it spans two steps of the build and then writes the table, or
/// if it writes the table before a step and changes its definition afterwards. So a step commits
/// only after the open transactions have ended.
final class GivingWay {
    private static final long POLL_MILLIS = 200;
    private static final long PAUSE_MILLIS = 20;

    /// For so long it also waits for a moment at which the table has no open writer at all. A busy
    /// table may never have one.
    private static final long QUIET_WAIT_MILLIS = 1_000;

    private final SessionContext context;
    private final int tableOid;
    private long nextPollMicros;

    /// By process id, when those began to wait who did so for the catalog at the last poll.
    private Map<Integer, Long> catalogWaits = new TreeMap<>();

    GivingWay(SessionContext context, int tableOid) {
        this.context = context;
        this.tableOid = tableOid;
    }

    /// Long work calls it often.
    void check() {
        if (context.database().unixMicros() >= nextPollMicros) poll();
    }

    private List<SessionReport> poll() {
        nextPollMicros = context.database().unixMicros() + POLL_MILLIS * 1_000;
        List<SessionReport> others =
                context.directory().sessions(false, context.deadline(), _ -> {}).stream()
                        .filter(other -> other.database().equals(context.database().name()))
                        .filter(other -> other.processId() != context.activity().processId())
                        .filter(other -> !other.application().equals(NodeStatements.APPLICATION))
                        .toList();
        Map<Integer, Long> waits = new TreeMap<>();
        for (SessionReport other : others) {
            if (other.tableLocks().stream()
                    .anyMatch(lock -> lock.oid() == tableOid && !lock.granted()))
                throw givenWay(other);
            if (other.waitsFor() != SessionReport.Wait.CATALOG_LOCK) continue;
            if (catalogWaits.getOrDefault(other.processId(), -1L) == other.waitStartMicros())
                throw givenWay(other);
            waits.put(other.processId(), other.waitStartMicros());
        }
        catalogWaits = waits;
        return others;
    }

    /// Returns when the transactions that are open now have ended.
    void awaitTransactions(long maxMillis) {
        List<SessionReport> others = poll();
        Map<Integer, Long> starts = new TreeMap<>();
        others.forEach(
                other -> starts.put(other.processId(), other.progress().stateChangeMicros()));
        long waitedMillis = 0;
        while (true) {
            boolean wantsQuiet = waitedMillis < QUIET_WAIT_MILLIS;
            Predicate<SessionReport> isInTheWay =
                    other ->
                            other.progress().transactionStartMicros()
                                            <= starts.getOrDefault(other.processId(), 0L)
                                    || (wantsQuiet
                                            && other.work().writtenTableOids().contains(tableOid));
            SessionReport open =
                    others.stream()
                            .filter(other -> other.progress().transactionStartMicros() != 0)
                            .filter(isInTheWay)
                            .findFirst()
                            .orElse(null);
            if (open == null) return;
            if (waitedMillis >= maxMillis) throw givenWay(open);
            long millis = wantsQuiet ? PAUSE_MILLIS : POLL_MILLIS;
            context.deadline().sleep(millis);
            waitedMillis += millis;
            others = poll();
        }
    }

    private static SqlException givenWay(SessionReport other) {
        return new SqlException(
                SqlState.LOCK_NOT_AVAILABLE, "it has given way to process " + other.processId());
    }
}
