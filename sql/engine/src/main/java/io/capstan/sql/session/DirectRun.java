package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvDirectRead;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.ReadSession;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DirectRows;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a query on one table with a single read, and without a transaction.
///
/// With a leader on this node the plan runs once. Otherwise it first runs on an [empty
/// table][DirectRows], which shows what it reads, and then on the answer. It reports no errors:
/// after any surprise the statement begins anew as a [ShortRun].
final class DirectRun {
    private static final ReadSession.Receipt RECEIPT =
            new ReadSession.Receipt(Consistency.LINEARIZABLE, Optional.of(Duration.ZERO));

    final SqlCatalog catalog;
    final DirectRows rows;
    private final SessionContext context;
    private final LoopOffers offers;
    private final PlanVariants plans;
    private RowPlan plan;
    private final CatalogNamespace plannedFor;
    private final @Nullable Object[] parameters;
    private final long catalogVersion;
    private @Nullable StatementResult result;
    private boolean hasSent;

    private DirectRun(
            EngineSession session,
            PlanVariants plans,
            CatalogNamespace plannedFor,
            @Nullable Object[] parameters,
            TableDefinition table) {
        this.plans = plans;
        plan = plans.latest();
        this.plannedFor = plannedFor;
        this.parameters = parameters;
        context = session.context();
        offers = session.offers();
        SqlCatalog committed = context.statement().committedCatalog();
        catalogVersion = committed.version();
        catalog = context.database().temporary().over(committed);
        rows = new DirectRows(table, request -> read(table, request));
    }

    static @Nullable DirectRun of(
            EngineSession session,
            PlanVariants plans,
            CatalogNamespace plannedFor,
            @Nullable Object[] parameters) {
        TableDefinition table = plans.latest().directTable();
        Settings settings = session.context().settings();
        return table != null
                        && settings.isolation() == Isolation.READ_COMMITTED
                        && settings.parsed().level() == null
                        && session.offers().mayReadDirectly()
                ? new DirectRun(session, plans, plannedFor, parameters, table)
                : null;
    }

    /// Returns what to wait for before the next pass; null after the last one.
    @Nullable Suspension pass() {
        if (hasSent) {
            result = this.<StatementResult>orNull(this::runOnAnswer);
            if (result == null) offers.directReadFailed();
            return null;
        }
        context.state().cursors().detachRunning(context.memoryLimitBytes());
        context.statement().beginAttempt(true);
        return this.<Suspension>orNull(this::runOrSend);
    }

    /// Null if the read was not enough.
    @Nullable StatementResult result() {
        return result;
    }

    private @Nullable Suspension runOrSend() {
        if (!context.names().equals(plannedFor)
                || context.database().temporary().mayHaveLostAny()
                || plan.isOutdated()) return null;
        RowPlan fitting = plans.find(parameters);
        if (fitting == null
                || (!fitting.equals(plan) && (!fitting.isReplayable() || fitting.isOutdated())))
            return null;
        plan = fitting;
        StatementResult computed = run();
        hasSent = !rows.hasAnswer();
        if (hasSent) return rows.send();
        result = completed(computed);
        return null;
    }

    private @Nullable KvDirectRead read(TableDefinition table, KvDirectRead.Request request) {
        String keyspace = table.storage().keyspace().name();
        Database database = context.database();
        return database.store()
                .readDirectly(
                        database.keyspace(), keyspace, catalogVersion, request, context.deadline());
    }

    private StatementResult runOnAnswer() {
        rows.takeAnswer();
        return completed(run());
    }

    private StatementResult run() {
        StatementResult computed =
                StatementResult.counting("SELECT", plan.openWithoutTransaction(parameters));
        computed.bufferAll(ShortRun.MAX_RESULT_BYTES);
        return computed;
    }

    private StatementResult completed(StatementResult computed) {
        context.database().reads().beginStatement();
        context.database().reads().answered(RECEIPT);
        context.state().cursors().setRunning(computed);
        // Only a transaction that has begun is counted.
        var _ = context.state().startMicros();
        return computed;
    }

    private <T> @Nullable T orNull(Supplier<@Nullable T> pass) {
        context.statement().runDirectly(this);
        try {
            return pass.get();
        } catch (Suspension | SqlException | KvException _) {
            return null;
        } finally {
            context.statement().runDirectly(null);
        }
    }
}
