package io.capstan.sql.session;

import io.capstan.core.format.Feature;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.access.BatchRunRights;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.table.BatchScan;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.UnreadValue;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs an UPDATE or DELETE under `capstan.batch_rows`: one transaction finds or begins its
/// [BatchRun], and each further one runs the statement on the next rows.
///
/// Invariant: a batch begins where the stored run says, never where the session believes it to be.
/// So an unknown outcome, a lost session and a second session repeat no batch.
///
/// See sql/design/batches.md.
final class BatchedStatement {
    /// After so many batches of unknown outcome in a row, the client gets the error.
    private static final int MAX_UNKNOWN_OUTCOMES = 3;

    /// A run does not keep the rest of its statement's text.
    private static final int MAX_TEXT_CODE_POINTS = 1_000;

    /// They decide how a statement reads, computes or prints values, or which triggers it fires.
    private static final List<Setting> MEANING_SETTINGS =
            List.of(
                    Setting.TIME_ZONE,
                    Setting.DATE_STYLE,
                    Setting.INTERVAL_STYLE,
                    Setting.BYTEA_OUTPUT,
                    Setting.LC_MONETARY,
                    Setting.STANDARD_STRINGS,
                    Setting.ARRAY_NULLS,
                    Setting.TRANSFORM_NULL_EQUALS,
                    Setting.DEFAULT_TEXT_SEARCH_CONFIG,
                    Setting.SEARCH_PATH,
                    Setting.REPLICATION_ROLE);

    private final StatementRunner runner;
    private final SessionContext context;
    private final PlannedStatement statement;
    private final String command;
    private final int maxRows;
    private final RunningBatch.OtherTables others = new RunningBatch.OtherTables();
    private @Nullable Object[] values = new Object[0];
    private int unknownOutcomes;
    private boolean canContinue = true;

    BatchedStatement(EngineSession session, PlannedStatement statement) {
        runner = session.runner();
        context = session.context();
        this.statement = statement;
        command = statement.syntax() instanceof Dml.Delete ? "DELETE" : "UPDATE";
        maxRows = context.settings().parsed().batchRows();
    }

    /// `parameters` is asked within a transaction.
    StatementResult run(Supplier<@Nullable Object[]> parameters) {
        requireOwnTransactions();
        BatchRun run = transact(() -> begin(parameters.get()));
        if (run.isFinished())
            context.settings()
                    .notice(
                            Notice.warning(
                                    SqlState.WARNING,
                                    "batch run \""
                                            + run.name()
                                            + "\" had finished already, so no row was changed now"));
        while (!run.isFinished()) {
            try {
                run = advance(run);
            } catch (SqlException | KvException | MalformedDataException failure) {
                throw explain(
                        (SqlException) StoreErrors.translate(failure, context.database()), run);
            }
        }
        return StatementResult.changed(command, run.totals().changedRows(), List.of());
    }

    private void requireOwnTransactions() {
        context.requireReadWrite(command);
        context.state().requireNoTransaction(command + " with capstan.batch_rows");
        Settings.Snapshot settings = context.settings().snapshot();
        if (!settings.effective().equals(settings.session()))
            throw TransactionState.refusalInBlock(command + " with capstan.batch_rows")
                    .withDetail("SET LOCAL and SET TRANSACTION would end with the first batch.");
        context.database().store().require(Feature.BATCH_RUNS, "capstan.batch_rows");
    }

    private BatchRun transact(Supplier<BatchRun> work) {
        try {
            return runner.run(
                    StatementRunner.Mode.SINGLE_WRITE,
                    () -> {
                        BatchRun run = work.get();
                        runner.commitWithinStatement();
                        return run;
                    });
        } catch (RuntimeException failure) {
            context.state().rollback();
            throw failure;
        }
    }

    /// Changes no row, so that the run exists before any batch can have an unknown outcome.
    private BatchRun begin(@Nullable Object[] parameters) {
        context.statement().beforeCommand();
        var plan = (RowPlan) statement.currentPlan();
        plan.bound().requirePrivileges(context);
        values = UnreadValue.readAll(parameters, plan.parameterTypes(), context.functions());
        BatchRun.Request request = request(plan, hashOfTextAndValues(plan.parameterTypes()));
        BatchRun run = new BatchRunChoice(context, request).choose();
        run.write(context.transaction());
        return run;
    }

    /// A shared plan has further parameters, for the constants of the text.
    private long hashOfTextAndValues(List<SqlType> types) {
        WireWriter whole = new WireWriter().text(statement.text());
        for (int i = 0; i < statement.parameterTypes().size(); i++) {
            Object value = LargeValue.load(values[i]);
            whole.bool(value != null);
            if (value != null) whole.bytes(ValueEncoding.encode(types.get(i), value));
        }
        return KeyHash.of(whole.take());
    }

    /// The same text changes other rows with other tables behind its names, in another time zone,
    /// or with another `app.tenant` or `session_user` for a row policy.
    private BatchRun.Request request(RowPlan plan, long textHash) {
        WireWriter whole = new WireWriter().i64(textHash);
        MEANING_SETTINGS.forEach(setting -> whole.text(context.settings().get(setting)));
        // All positive values print alike, and drivers choose different ones.
        whole.i32(
                Math.min(1, Integer.parseInt(context.settings().get(Setting.EXTRA_FLOAT_DIGITS))));
        plan.bound().relations().forEach(relation -> whole.i32(relation.oid()));
        // The run's own role is compared apart from this, since it can be renamed.
        if (!context.sessionUser().equals(context.access().identity().role()))
            whole.text(context.sessionUser());
        new TreeMap<>(context.settings().snapshot().session())
                .forEach((name, value) -> {
                    if (name.contains(".") && !name.startsWith("capstan.") && !value.isEmpty())
                        whole.text(name).text(value);
                });
        String text = statement.text();
        int kept = Math.min(MAX_TEXT_CODE_POINTS, text.codePointCount(0, text.length()));
        return new BatchRun.Request(
                new BatchRunRights(context.access()).ownerOfNewRun(),
                plan.targetOfBatches().getFirst().oid(),
                statement.syntax() instanceof Dml.Delete,
                text.substring(0, text.offsetByCodePoints(0, kept)),
                textHash,
                KeyHash.of(whole.take()));
    }

    private BatchRun advance(BatchRun known) {
        context.deadline().check();
        try {
            BatchRun run = transact(() -> runBatch(known));
            unknownOutcomes = 0;
            return run;
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNKNOWN_COMMIT
                    || ++unknownOutcomes == MAX_UNKNOWN_OUTCOMES) throw failure;
            return known;
        }
    }

    private BatchRun runBatch(BatchRun known) {
        canContinue = true;
        context.statement().beforeCommand();
        BatchRun run =
                BatchRun.lock(context.transaction(), known.name())
                        .filter(stored ->
                                stored.id() == known.id()
                                        && stored.request().equals(known.request()))
                        .orElseThrow(() ->
                                cannotContinue(
                                        "another session or a restore has replaced the batch run"));
        BatchRun.Position start = run.next();
        if (start == null) return run;
        List<TableDefinition> target = ((RowPlan) statement.currentPlan()).targetOfBatches();
        var scan = new BatchScan(target, start, maxRows);
        String table = "table \"" + target.getFirst().name() + '"';
        if (target.getFirst().oid() != run.request().tableOid())
            throw cannotContinue(table + " was replaced during the batch run");
        long changedRows;
        context.statement().runBatch(new RunningBatch(context, scan, others));
        try {
            changedRows = statement.planWith(values).run(values).rowCount();
            if (!context.deferredChecks().isEmpty()) context.deferredChecks().runAll(context);
        } finally {
            context.statement().runBatch(null);
        }
        if (scan.hasMissedRows())
            throw cannotContinue(table + " was truncated or rewritten during the batch run")
                    .withDetail(BatchRunChoice.howToEnd(run));
        BatchRun advanced = run.after(scan, changedRows, context.environment().unixMicros());
        advanced.write(context.transaction());
        return advanced;
    }

    private SqlException cannotContinue(String reason) {
        canContinue = false;
        return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, reason);
    }

    /// Replaces the error's hint, which may advise to run the statement again.
    private SqlException explain(SqlException error, BatchRun run) {
        BatchRun.Totals totals = run.totals();
        if (totals.changedRows() == 0
                && unknownOutcomes == 0
                && error.state() == SqlState.FEATURE_NOT_SUPPORTED) return error;
        return error.withHint(
                SqlErrors.format(
                                "The committed batches stay (changed rows: %s).",
                                totals.changedRows())
                        + (unknownOutcomes > 0
                                ? " The view capstan_batch_runs shows whether further ones have committed."
                                : "")
                        + (canContinue ? " " + BatchRunChoice.howToContinue(run) : ""));
    }
}
