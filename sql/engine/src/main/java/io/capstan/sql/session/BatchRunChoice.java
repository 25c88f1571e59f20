package io.capstan.sql.session;

import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.access.BatchRunRights;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.table.BatchRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether a [BatchedStatement] begins a run, continues one, or is refused.
///
/// Invariants
/// 1. An UPDATE without a name does not begin while a run of its text has changed rows and is
///    unfinished, whatever that run's name, role and settings are.
/// 2. Only the same statement of the same role continues a run, unless the session amends it.
record BatchRunChoice(SessionContext context, BatchRun.Request request) {
    private static final int MAX_NAME_LENGTH = 200;

    /// Returns it locked, and not yet written.
    BatchRun choose() {
        String given = context.settings().get(Setting.BATCH_NAME);
        if (given.length() > MAX_NAME_LENGTH)
            throw SqlErrors.of(
                    SqlState.NAME_TOO_LONG,
                    "capstan.batch_name can have at most %s characters",
                    MAX_NAME_LENGTH);
        if (given.isEmpty() && !request.deletes()) requireNoneHalfDone();
        String name = given.isEmpty() ? defaultName() : given;
        BatchRun found = BatchRun.lock(context.transaction(), name).orElse(null);
        if (found == null) BatchRun.makeRoom(context.transaction());
        return found == null || given.isEmpty() ? newRun(name) : continued(found);
    }

    private String defaultName() {
        WireWriter identity =
                new WireWriter()
                        .text(request.owner().role())
                        .i64(request.owner().named().value())
                        .i32(request.tableOid())
                        .i64(request.deletes() ? request.fingerprint() : request.textHash());
        return nameOf(KeyHash.of(identity.take()));
    }

    private static String nameOf(long number) {
        return "run_" + Long.toHexString(number);
    }

    /// Another role or setting need not matter to the rows. To continue silently could leave out
    /// rows that match by now.
    private void requireNoneHalfDone() {
        List<BatchRun> halfDone = new ArrayList<>();
        for (String name : namesOfEarlierRuns()) {
            BatchRun run = BatchRun.lock(context.transaction(), name).orElse(null);
            if (run == null || run.isFinished()) continue;
            if (run.totals().changedRows() > 0) halfDone.add(run);
            // This makes a delayed commit of its next batch fail.
            else run.write(context.transaction());
        }
        if (!halfDone.isEmpty())
            throw refusal(
                    halfDone.stream().filter(this::isSame).findFirst().orElse(halfDone.getFirst()));
    }

    private Set<String> namesOfEarlierRuns() {
        Set<String> names = new TreeSet<>(List.of(defaultName()));
        for (BatchRun run : BatchRun.all(context.transaction()))
            if (!run.isFinished()
                    && run.request().tableOid() == request.tableOid()
                    && run.request().textHash() == request.textHash()) names.add(run.name());
        return names;
    }

    private SqlException refusal(BatchRun run) {
        String hint =
                isSame(run)
                        ? howToContinue(run)
                                + " With a new name it begins again, and changes these rows twice."
                        : "That run had another role or other settings, such as another tenant or time zone. If it was meant for other rows, SET capstan.batch_name = '"
                                + nameOf(context.environment().randomLong())
                                + "' and repeat the statement. To continue that run instead, use its role and settings.";
        return SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "an unfinished run of this statement has changed %s rows already",
                        rights().sees(run) ? run.totals().changedRows() : "some")
                .withHint(hint);
    }

    static String howToContinue(BatchRun run) {
        return "To continue, SET capstan.batch_name = '"
                + run.name().replace("'", "''")
                + "' and repeat the statement.";
    }

    static String howToEnd(BatchRun run) {
        return "To end the run, SET capstan.batch_name = '"
                + run.name().replace("'", "''")
                + "' and capstan.batch_amend = on, and repeat the statement with WHERE false.";
    }

    private BatchRun newRun(String name) {
        long nowMicros = context.environment().unixMicros();
        return new BatchRun(
                name,
                context.environment().randomLong(),
                request,
                BatchRun.Position.FIRST,
                new BatchRun.Totals(0, 0, 0, nowMicros, nowMicros));
    }

    private BatchRun continued(BatchRun found) {
        if (!rights().sees(found))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "batch run \"%s\" belongs to another role",
                    found.name());
        if (isSame(found)) return found;
        boolean canAmend = isAlike(found) && !found.isFinished();
        if (canAmend && context.isEnabled(Setting.BATCH_AMEND.sqlName()))
            return new BatchRun(found.name(), found.id(), request, found.next(), found.totals());
        throw SqlErrors.of(
                        SqlState.DUPLICATE_OBJECT,
                        "batch run \"%s\" has another statement, table, parameter, role or setting",
                        found.name())
                .withHint(
                        "Change or reset capstan.batch_name."
                                + (canAmend
                                        ? " To run this statement on the remaining rows, SET capstan.batch_amend = on."
                                        : ""));
    }

    /// For another role, policies and `current_user` can choose other rows.
    private boolean isSame(BatchRun run) {
        return isAlike(run)
                && run.request().fingerprint() == request.fingerprint()
                && rights().owns(run);
    }

    private boolean isAlike(BatchRun run) {
        return run.request().tableOid() == request.tableOid()
                && run.request().deletes() == request.deletes();
    }

    private BatchRunRights rights() {
        return new BatchRunRights(context.access());
    }
}
