package io.capstan.sql.session;

import io.capstan.sql.function.SeededRandom;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.table.statistics.PendingStatistics;
import io.capstan.sql.table.transaction.CurrentValues;
import io.capstan.sql.table.write.DeferredChecks;

/// The state of a session at one moment, apart from its rows, which the transaction takes back.
///
/// | state | [#rollBack]: a savepoint or an exception block | [#undoAttempt]: a repeated statement |
/// | --- | --- | --- |
/// | settings, deferred checks and triggers, notifications, changes of roles, new cursors, counts of changed rows | taken back | taken back |
/// | `currval`, `lastval`, the seed of `random`, the session's advisory locks | stay, as in PostgreSQL | taken back |
/// | notices | stay | are not sent twice |
///
/// Whatever else a statement changes must call [SessionContext#forbidRepetition]: a cursor's
/// position, a prepared statement, `setval`, an unlock, a signal, a commit, data from the client.
final class SessionCheckpoint {
    private final SessionContext context;
    private final Settings.Snapshot settings;
    private final DeferredChecks.Savepoint checks;
    private final long cursors;
    private final PendingStatistics statistics;
    private final CurrentValues sequences;
    private final SeededRandom.State random;
    private final int advisoryLocks;
    private final int notices;

    /// The running result must be detached first.
    SessionCheckpoint(SessionContext context) {
        this.context = context;
        TransactionState state = context.state();
        settings = context.settings().snapshot();
        checks = state.deferredChecks().savepoint();
        cursors = state.cursors().savepoint();
        statistics = context.statistics().savepoint();
        sequences = context.sequencesOnLoop().current();
        random = context.functions().seededRandom().state();
        advisoryLocks = state.advisoryLocks().takenInStatement();
        notices = context.routineNotices().position();
    }

    Settings.Snapshot settings() {
        return settings;
    }

    void rollBack() {
        context.state().cursors().rollbackTo(cursors);
        context.state().deferredChecks().rollbackTo(checks);
        context.statistics().rollbackTo(statistics);
        if (!settings.equals(context.settings().snapshot())) context.settings().restore(settings);
    }

    /// Afterwards the statement cannot tell that it has run before.
    void undoAttempt() {
        rollBack();
        context.sequencesOnLoop().restore(sequences);
        context.functions().seededRandom().restore(random);
        context.state().advisoryLocks().undoSince(advisoryLocks);
        context.routineNotices().rewind(notices);
    }
}
