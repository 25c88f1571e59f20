package io.capstan.sql.session;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.ddl.ConcurrentIndexes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.session.compat.EarlierScripts;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.Trust;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.system.SystemSession;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.available.IndexFilling;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.UnreadValue;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement with its cached plan. It plans again when the catalog, the search path or the
/// statistics have changed. Its parameter types stay, and so do its result columns once the client
/// has seen them.
final class PlannedStatement implements PreparedStatement {
    /// Reading more parameters could hold up the event loop.
    private static final int MAX_SHORT_PARAMETERS = 128;

    private final EngineSession session;
    private final SessionContext context;
    private Statement statement;
    private final String query;
    private final long createdMicros;
    private @Nullable List<SqlType> parameterTypes;
    private @Nullable CatalogNamespace plannedFor;
    private @Nullable Plan plan;
    private boolean columnsFixed;
    private boolean isShort;
    private boolean fromSql;
    private final @Nullable LevelChoice hint;
    private @Nullable MeasuredStatement measured;
    private @Nullable Sharing sharing;
    private @Nullable StatementText text;

    /// `constants` are the plan's last parameters, and `text` is the client's.
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Sharing(SharedPlan plan, Object[] constants, StatementText text) {}

    private PlannedStatement(
            EngineSession session,
            Statement statement,
            @Nullable List<SqlType> declaredTypes,
            @Nullable LevelChoice hint) {
        this.session = session;
        this.context = session.context();
        this.statement = statement;
        this.query = context.activity().query();
        this.createdMicros = context.deadline().startMicros();
        this.parameterTypes = declaredTypes;
        this.hint = hint;
    }

    /// `declaredTypes` is null if the statement must have no parameters.
    static PlannedStatement of(
            EngineSession session, Statement statement, @Nullable List<SqlType> declaredTypes) {
        return of(session, statement, declaredTypes, null);
    }

    /// The same for a statement that names its own level.
    static PlannedStatement of(
            EngineSession session,
            Statement statement,
            @Nullable List<SqlType> declaredTypes,
            @Nullable LevelChoice hint) {
        var prepared = new PlannedStatement(session, statement, declaredTypes, hint);
        prepared.enter();
        Plan plan =
                StatementPlanner.needsStore(statement)
                        ? prepared.planning(prepared::firstPlan)
                        : prepared.currentPlan();
        if (declaredTypes != null && !prepared.executesAnother())
            prepared.parameterTypes =
                    plan instanceof CallCommand call
                            ? call.parameterTypes()
                            : plan.rowPlan().map(RowPlan::parameterTypes).orElse(declaredTypes);
        return prepared;
    }

    /// It infers types from a catalog that it does not verify, because each run does.
    static SharedPlan planToShare(
            EngineSession session,
            Statement statement,
            List<SqlType> types,
            StatementText text,
            int ownParameters) {
        var shared = new PlannedStatement(session, statement, types, LevelHint.parse(text.hints()));
        shared.enter();
        var plan = (RowPlan) shared.planning(shared::currentPlan);
        return new SharedPlan(
                statement, plan, Objects.requireNonNull(shared.plannedFor), ownParameters);
    }

    /// A short statement that runs the plan for as long as that is valid.
    static PlannedStatement sharing(
            EngineSession session,
            SharedPlan shared,
            Object[] constants,
            StatementText text,
            @Nullable List<SqlType> declaredTypes) {
        var prepared =
                new PlannedStatement(
                        session, shared.syntax, declaredTypes, LevelHint.parse(text.hints()));
        prepared.sharing = new Sharing(shared, constants, text);
        prepared.text = text;
        prepared.plan = shared.plan;
        prepared.plannedFor = shared.names;
        prepared.measured = new MeasuredStatement(prepared.context, shared.syntax, text);
        prepared.isShort = true;
        prepared.enter();
        prepared.context.accounting().dropUnnamed();
        if (declaredTypes == null) return prepared;
        prepared.parameterTypes = prepared.currentTypes(shared);
        if (prepared.sharing == null) prepared.fromText(text);
        prepared.context.accounting().prepared(shared.syntax, prepared);
        return prepared;
    }

    /// Each run checks the plan anyway. Only inferred types need a check, and a transaction, before
    /// that.
    private List<SqlType> currentTypes(SharedPlan shared) {
        List<SqlType> types = shared.clientsTypes();
        if (shared.names.catalog().equals(context.statement().catalog())
                && (types.equals(parameterTypes)
                        || Trust.PARAMETER_TYPES.covers(
                                shared.typesVerifiedMicros, context.deadline().startMicros())))
            return types;
        var current = (RowPlan) planning(this::firstPlan);
        shared.typesVerifiedMicros = context.statement().typesVerifiedMicros();
        return clientsTypes(current);
    }

    private List<SqlType> clientsTypes(RowPlan rows) {
        return sharing == null ? rows.parameterTypes() : sharing.plan().clientsTypes();
    }

    SqlCatalog catalog() {
        return Objects.requireNonNull(plannedFor).catalog();
    }

    boolean isShareable() {
        return isShort && plan instanceof RowPlan rows && rows.isShareable();
    }

    /// Makes it short if its syntax and its types allow that.
    PlannedStatement fromText(StatementText text) {
        this.text = text;
        measured = new MeasuredStatement(context, statement, text);
        isShort =
                text.whole().length() <= ShortStatements.MAX_TEXT_LENGTH
                        && ShortStatements.isShort(statement)
                        && parameterTypes().size() <= MAX_SHORT_PARAMETERS
                        && !needsCatalog(parameterTypes(), lastPlan());
        return this;
    }

    /// Whether reading such parameters or printing the plan's rows may look into the catalog.
    static boolean needsCatalog(List<SqlType> parameters, Plan plan) {
        return parameters.stream().anyMatch(PlannedStatement::mayNeedCatalog)
                || printingNeedsCatalog(plan);
    }

    private static boolean printingNeedsCatalog(Plan plan) {
        return plan.columns().orElse(List.of()).stream()
                .anyMatch(column -> mayNeedCatalog(column.type()));
    }

    /// Whether reading or printing a value may look into the catalog.
    private static boolean mayNeedCatalog(SqlType type) {
        return type.kind().isObjectReference() || type.kind() == TypeKind.RECORD;
    }

    @Override
    public boolean isShort() {
        return isShort;
    }

    @Override
    public boolean prefersBinary() {
        return statement instanceof Command.Fetch fetch
                && context.state().cursors().find(fetch.cursor()).description().binary();
    }

    SystemSession.Prepared describe(String name) {
        return new SystemSession.Prepared(name, query, createdMicros, parameterTypes(), fromSql);
    }

    void markAsFromSql() {
        fromSql = true;
    }

    Statement syntax() {
        return statement;
    }

    @Override
    public List<SqlType> parameterTypes() {
        return parameterTypes == null ? List.of() : parameterTypes;
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        if (!columnsFixed
                && lastPlan().columns().isPresent()
                && lastPlan().rowPlan().filter(RowPlan::usesRelations).isPresent()) {
            enter();
            plan =
                    planning(() -> {
                        lastPlan().rowPlan().ifPresent(RowPlan::announceTables);
                        context.statement().beforeColumns();
                        return currentPlan();
                    });
        }
        columnsFixed = true;
        return lastPlan().columns();
    }

    @Override
    public boolean knowsColumns() {
        return columnsFixed || !returnsRows();
    }

    @Override
    public boolean returnsRows() {
        return lastPlan().columns().isPresent();
    }

    @Override
    public Portal bind(@Nullable Object[] parameters) {
        enter();
        return new StatementPortal(this, query, withConstants(parameters), session);
    }

    /// A plan of the statement's own ignores them.
    private @Nullable Object[] withConstants(@Nullable Object[] parameters) {
        if (sharing == null) return parameters;
        Object[] constants = sharing.constants();
        @Nullable Object[] all = Arrays.copyOf(parameters, parameters.length + constants.length);
        System.arraycopy(constants, 0, all, parameters.length, constants.length);
        return all;
    }

    /// `last` says that the implicit transaction ends after this statement.
    StatementResult run(@Nullable Object[] parameters, boolean last) {
        session.defaults().confirm();
        enter();
        if (statement instanceof Ddl ddl && ConcurrentIndexes.handles(ddl) && !needsOneStep(ddl))
            return new OnlineSession(session).run(ddl);
        if (statement instanceof AlterTables alter
                && mode(last) == StatementRunner.Mode.SINGLE_SCHEMA_CHANGE)
            return new OnlineSession(session).run(alter);
        if (runsInBatches()) return new BatchedStatement(session, this).run(() -> parameters);
        if (statement instanceof Command.Execute execute
                && session.preparedStatements().get(execute.name())
                        instanceof PlannedStatement named
                && named.runsInBatches())
            return new BatchedStatement(session, named)
                    .run(() ->
                            new NamedStatements(session)
                                    .arguments(execute, named.parameterTypes()));
        if (!StatementPlanner.needsStore(statement)) return currentPlan().run(parameters);
        if (statement instanceof Ddl.AlterTable alter && needsCommitBefore(alter))
            session.runner().commit();
        StatementRunner.Mode mode = mode(last);
        StatementResult result =
                hasRun(session.runner().run(mode, () -> attempt(parameters, mode)));
        if (mode == StatementRunner.Mode.SINGLE_SCHEMA_CHANGE
                && (statement instanceof Ddl.CreateIndex || statement instanceof Ddl.Reindex))
            new IndexFilling(context.database(), _ -> {})
                    .completeLatest(context.settings()::notice);
        return result;
    }

    boolean runsInBatches() {
        return context.settings().parsed().batchRows() > 0
                && (statement instanceof Dml.Update || statement instanceof Dml.Delete);
    }

    /// Whether it is a query that calls nothing which could write.
    boolean hasNoEffect() {
        return lastPlan() instanceof RowPlan rows
                && rows.onlyReads()
                && !rows.callsRoutines()
                && !rows.bound().isVolatile();
    }

    /// Those of its latest plan; none without a result set.
    List<ResultColumn> lastColumns() {
        return lastPlan().columns().orElse(List.of());
    }

    /// That of its PREPARE, if it has one. A routine's PREPARE leaves only the syntax.
    String text() {
        return text == null ? statement.toString() : text.text();
    }

    private boolean needsCommitBefore(Ddl.AlterTable alter) {
        SqlTransaction started = context.state().started();
        return started != null
                && !context.state().isInBlock()
                && !context.routines().isRunning()
                && context.state().canSuspend()
                && EarlierScripts.commitBefore(alter, started, context::names);
    }

    private boolean needsOneStep(Ddl ddl) {
        if (context.state().started() == null) {
            var _ = context.statement().newestCatalogOf(context.database().name());
        }
        return ConcurrentIndexes.needsOneStep(ddl, context.names());
    }

    /// Whether its locks or writes depend on how many rows are fetched.
    boolean dependsOnFetches() {
        return lastPlan() instanceof RowPlan rows
                && (rows.mayWriteForEachRow()
                        || (context.state().isInBlock() && rows.canLockAsFetched()));
    }

    /// Only if it [#dependsOnFetches].
    StatementResult runAsCursor(@Nullable Object[] parameters, int firstRows) {
        session.defaults().confirm();
        enter();
        return hasRun(
                session.runner()
                        .run(
                                mode(false),
                                () ->
                                        new FetchedRows(context, (RowPlan) planFor(parameters))
                                                .open(parameters, firstRows)));
    }

    /// Null if the statement needs a transaction.
    @Nullable DirectRun beginDirectly(@Nullable Object[] parameters, boolean last) {
        if (!last
                || hint != null
                || context.state().isInBlock()
                || context.state().started() != null
                || plannedFor == null
                || !(plan instanceof RowPlan rows)) return null;
        enter();
        return DirectRun.of(session, rows.variants(), plannedFor, parameters);
    }

    ShortRun beginOnLoop(@Nullable Object[] parameters, boolean last) {
        enter();
        return new ShortRun(session, this, parameters, mode(last));
    }

    StatementResult attempt(@Nullable Object[] parameters, StatementRunner.Mode mode) {
        StatementResult result =
                context.statement().run(statement, planFor(parameters), parameters);
        if (mode == StatementRunner.Mode.SINGLE_WRITE
                || mode == StatementRunner.Mode.SINGLE_SCHEMA_CHANGE) {
            result.bufferAll(Long.MAX_VALUE);
            session.runner().commitWithinStatement();
        }
        return result;
    }

    StatementResult hasRun(StatementResult result) {
        columnsFixed = true;
        return result;
    }

    /// As in PostgreSQL, an EXECUTE counts under the text of its PREPARE, which itself does not.
    void hasCompleted(long micros, long rows) {
        if (measured == null) return;
        measured.logIfSlow(micros);
        if (statement instanceof Command.Prepare prepare) {
            if (session.preparedStatements().get(prepare.name())
                    instanceof PlannedStatement named) {
                named.measured = measured;
                named.text = text;
            }
        } else if (statement instanceof Command.Execute execute
                && session.preparedStatements().get(execute.name())
                        instanceof PlannedStatement named
                && named.measured != null) {
            named.measured.count(micros, rows);
            named.measured.reportIfSlow(micros, false, named.lastPlan());
        } else {
            measured.count(micros, rows);
            measured.reportIfSlow(micros, false, lastPlan());
        }
    }

    void wasStopped(long micros) {
        if (measured != null) measured.reportIfSlow(micros, true, lastPlan());
    }

    private Plan firstPlan() {
        Plan first = currentPlan();
        boolean infersTypes =
                first instanceof RowPlan rows
                        && rows.usesRelations()
                        && !clientsTypes(rows).equals(parameterTypes());
        if (!infersTypes) return first;
        ((RowPlan) first).announceTables();
        context.statement().beforeParameterTypes();
        return first;
    }

    /// The plan for the transaction's catalog, and for these values.
    Plan planFor(@Nullable Object[] parameters) {
        Plan generic = currentPlan();
        if (generic instanceof RowPlan rows)
            return rows.variants().get(parameters, ownerOfVariants(), this::planWith);
        boolean needsValues =
                !executesAnother()
                        && generic.rowPlan()
                                .filter(rows -> !rows.assumptions().isEmpty())
                                .isPresent();
        return needsValues
                ? planWith(UnreadValue.readAll(parameters, parameterTypes(), context.functions()))
                : generic;
    }

    private @Nullable Object ownerOfVariants() {
        if (sharing != null) return sharing.plan().isDropped() ? null : sharing.plan();
        return context.accounting().keeps(this) ? this : null;
    }

    Plan planWith(@Nullable Object[] values) {
        List<SqlType> types =
                sharing == null ? parameterTypes : sharing.plan().plan.parameterTypes();
        return new StatementPlanner(session, types, null, values).plan(statement);
    }

    /// The plan for the transaction's catalog, and for any values.
    Plan currentPlan() {
        CatalogNamespace names = context.names();
        // A command can refer to a cursor or prepared statement that has been replaced.
        if (plan != null
                && names.equals(plannedFor)
                && !(statement instanceof Command)
                && !(plan instanceof RowPlan rows && rows.isOutdated())) return plan;
        if (sharing != null) {
            sharing.plan().drop(context.accounting().variants());
            statement = Parser.parse(sharing.text().whole()).getFirst();
            sharing = null;
            plannedFor = null; // The shared plan must not run again, even if planning fails.
        }
        Plan fresh = new StatementPlanner(session, parameterTypes).plan(statement);
        // By the routine's name, pgjdbc and asyncpg know that they should prepare anew.
        if (columnsFixed && !resultShape(fresh).equals(resultShape(lastPlan())))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cached plan must not change result type")
                    .withRoutine("RevalidateCachedQuery");
        if (isShort && printingNeedsCatalog(fresh)) {
            context.deadline().requireThread();
            isShort = false;
        }
        plan = fresh;
        plannedFor = names;
        return fresh;
    }

    private StatementRunner.Mode mode(boolean last) {
        TransactionState state = context.state();
        boolean oneOfSeveral =
                !last
                        || state.isInBlock()
                        || state.started() != null
                        || !state.tableLocks().isEmpty();
        if (statement instanceof Command.Lock) {
            if (!oneOfSeveral) throw TransactionCommands.needsBlock("LOCK TABLE");
            return StatementRunner.Mode.PLANNING;
        }
        if (oneOfSeveral) return StatementRunner.Mode.ONE_OF_SEVERAL;
        if (statement instanceof Ddl
                && !(statement instanceof Ddl.CreateTableAs
                        || statement instanceof MaterializedViewDdl))
            return StatementRunner.Mode.SINGLE_SCHEMA_CHANGE;
        if (statement instanceof Command.Check || statement instanceof Command.ShowRanges)
            return StatementRunner.Mode.SINGLE_READ;
        RowPlan calling =
                lastPlan()
                        .rowPlan()
                        .filter(rows -> rows.onlyReads() && rows.callsRoutines())
                        .orElse(null);
        // Even a STABLE function may call one that writes.
        if (calling != null)
            return calling.callsVolatileRoutines()
                    ? StatementRunner.Mode.SINGLE_WRITE
                    : StatementRunner.Mode.ONE_OF_SEVERAL;
        return lastPlan().rowPlan().filter(RowPlan::onlyReads).isPresent()
                ? StatementRunner.Mode.SINGLE_READ
                : StatementRunner.Mode.SINGLE_WRITE;
    }

    private Plan planning(Supplier<Plan> work) {
        // A routine's PREPARE is a part of the running statement, and must not begin another.
        if (context.routines().isRunning()) return work.get();
        context.deadline().start();
        try {
            context.side().follow();
            return session.runner().run(StatementRunner.Mode.PLANNING, work);
        } catch (KvException | MalformedDataException failure) {
            throw StoreErrors.translate(failure, context.database());
        } finally {
            context.deadline().stop();
        }
    }

    private Plan lastPlan() {
        return Objects.requireNonNull(plan);
    }

    private boolean executesAnother() {
        return withoutExplain() instanceof Command.Execute;
    }

    private Statement withoutExplain() {
        return statement instanceof Command.Explain explain ? explain.statement() : statement;
    }

    /// Makes it the session's present statement, if the state of the transaction allows that.
    private void enter() {
        if (!context.routines().isRunning())
            context.database()
                    .reads()
                    .useHint(
                            hint == null
                                            && withoutExplain() instanceof Command.Execute execute
                                            && session.preparedStatements().get(execute.name())
                                                    instanceof PlannedStatement named
                                    ? named.hint
                                    : hint);
        context.state().admit(SessionEvent.of(statement));
    }

    private static List<SqlType.Field> resultShape(Plan plan) {
        return plan.columns().orElse(List.of()).stream()
                .map(column -> new SqlType.Field(column.name(), column.type()))
                .toList();
    }

    Statement statement() {
        return statement;
    }
}
