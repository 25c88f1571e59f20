package io.capstan.sql.session;

import io.capstan.sql.function.SeededRandom;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.table.statistics.PendingStatistics;
import io.capstan.sql.table.transaction.CurrentValues;
import io.capstan.sql.table.write.DeferredChecks;

/// A moment of a session: a mark in its [UndoLog], and the state that changes too often to be
/// logged.
///
/// | state | [#rollBack]: a savepoint or an exception block | [#undoAttempt]: a repeated statement |
/// | --- | --- | --- |
/// | settings, deferred checks and triggers, new cursors, counts of changed rows | taken back | taken back |
/// | `currval`, `lastval`, the seed of `random` | stay, as in PostgreSQL | taken back |
/// | notices | stay | are not sent twice |
final class SessionCheckpoint {
    private final SessionContext context;
    private final Settings.Snapshot settings;
    private final DeferredChecks.Savepoint checks;
    private final long mark;
    private final PendingStatistics statistics;
    private final CurrentValues sequences;
    private final SeededRandom.State random;

    private final int notices;

    /// The running result must be detached first.
    SessionCheckpoint(SessionContext context) {
        this.context = context;
        TransactionState state = context.state();
        settings = context.settings().snapshot();
        checks = state.deferredChecks().savepoint();
        mark = context.statement().undoLog().newMark();
        statistics = context.statistics().savepoint();
        sequences = context.sequencesOnLoop().current();
        random = context.functions().seededRandom().state();

        notices = context.statement().notices().position();
    }

    long mark() {
        return mark;
    }

    Settings.Snapshot settings() {
        return settings;
    }

    void rollBack() {
        context.state().cursors().rollbackTo(mark);
        context.state().deferredChecks().rollbackTo(checks);
        context.statistics().rollbackTo(statistics);
        if (!settings.equals(context.settings().snapshot())) context.settings().restore(settings);
    }

    /// Afterwards the statement cannot tell that it has run before.
    void undoAttempt() {
        rollBack();
        context.sequencesOnLoop().restore(sequences);
        context.functions().seededRandom().restore(random);
        context.statement().undoLog().undoAttempt(mark);
        context.statement().notices().rewind(notices);
    }
}
