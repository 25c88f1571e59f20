package io.capstan.sql.session;

import io.capstan.core.Invariant;
import io.capstan.sql.access.PastAccess;
import io.capstan.sql.access.RightsSource;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.store.Trust;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StatementView;
import io.capstan.sql.table.transaction.CatalogVerifier;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.Sequences;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.UndoLog;
import io.capstan.sql.table.write.StatementWrites;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.Trace;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The owner of a statement's life. Every statement of a session is opened here, also one inside a
/// routine. [StatementRunner] and [NestedStatements] decide only whether it runs again.
///
/// It is the statement's only source of definitions and rights. These come from a cached catalog,
/// which every read of rows verifies. For all else the statement says what it is about to do, and
/// this object decides whether that needs a read of its own:
///
/// | the statement is about to | the catalog is verified |
/// | --- | --- |
/// | run a command that reads no rows, such as LOCK or VACUUM | first |
/// | give its first row | if it has used a definition or a right |
/// | end a write | with the written tables, or by its commit |
/// | run a routine, use a sequence, or do what [no rollback undoes][#forbidRepetition] | first |
/// | fail | unless it cannot run again, because an old catalog may be the cause |
///
/// Invariants
/// 1. A statement that has had a lasting effect or has given a row is not repeated.
/// 2. All else that it has changed is in the [UndoLog] or a [SessionCheckpoint].
/// 3. No other code verifies the catalog, or takes definitions or rights from the node's caches.
///    `StatementOwnerTest` enforces that.
///
/// [Trust] says for how long earlier knowledge counts. See sql/design/statements.md.
final class OpenStatement implements RightsSource {
    /// What is put aside while a statement runs inside another.
    record Enclosing(
            @Nullable StatementWrites writes,
            StatementView view,
            MemoryAccounting.Enclosing memory,
            Use use) {}

    /// What the innermost statement has done with its definitions and rights.
    private enum Use {
        /// A plan shows what it has used of them.
        PLANNING,
        NONE,
        SOME
    }

    private final SessionContext context;
    private final Database database;
    private final UndoLog undo = new UndoLog();
    private final RoutineNotices notices = new RoutineNotices();
    private final SessionAccess access;
    private final SessionNames names;
    private final TodaysRights today;
    private final DrawnValues drawn;
    private @Nullable DirectRun direct;
    private @Nullable RunningBatch batch;
    private @Nullable StatementWrites writes;
    private StatementView view = new StatementView();
    private Use use = Use.PLANNING;
    private int depth;
    private boolean isOpen;
    private boolean isVerifiedForRoutines;
    private boolean repeatable;
    private boolean restartable;

    /// An attempt has created, renamed or dropped a database. If its transaction then fails, the
    /// next attempt has nothing left to do.
    private boolean hasChangedDatabase;

    private long typesVerifiedMicros = Long.MIN_VALUE;

    OpenStatement(SessionContext context, SessionRoles roles) {
        this.context = context;
        database = context.database();
        access = new SessionAccess(roles, context, this);
        names = new SessionNames(context);
        today = new TodaysRights(context);
        drawn = new DrawnValues(context.deadline());
    }

    /// Opens a statement of the client, and returns the session's state before it.
    SessionCheckpoint open() {
        Invariant.check(depth == 0, "a statement of the client begins inside another");
        context.state().cursors().detachRunning(context.memoryLimitBytes());
        context.state().advisoryLocks().beginStatement();
        undo.keepSessionEffects();
        notices.beginStatement();
        drawn.forget();
        hasChangedDatabase = false;
        return new SessionCheckpoint(context);
    }

    /// Forgets what an earlier statement or attempt has left.
    void beginAttempt(boolean mayRestart) {
        context.accounting().beginAttempt();
        context.shown().beginAttempt();
        access.beginStatement();
        today.beginAttempt();
        notices.rewind(0);
        view = new StatementView();
        writes = null;
        use = Use.PLANNING;
        depth = 0;
        isOpen = true;
        isVerifiedForRoutines = false;
        repeatable = true;
        restartable = mayRestart;
    }

    /// Its rows may still be fetched, but nothing can repeat it.
    void close() {
        isOpen = false;
    }

    /// Opens a statement inside the running one. With `sharesView` it sees what that one sees.
    Enclosing openNested(boolean sharesView) {
        var enclosing = new Enclosing(writes, view, context.accounting().beginNested(), use);
        writes = null;
        view = new StatementView(view, sharesView);
        use = Use.PLANNING;
        depth++;
        return enclosing;
    }

    void closeNested(Enclosing enclosing) {
        Invariant.check(depth > 0, "no statement runs inside another");
        depth--;
        context.accounting().endNested(enclosing.memory());
        writes = enclosing.writes();
        view = enclosing.view();
        use = enclosing.use();
    }

    /// Computes values of a row that a cursor gives now. The cursor has moved, so nothing is
    /// repeated.
    <T> T asPartOfFetch(Supplier<T> work) {
        if (!context.routines().isRunning()) {
            context.state().cursors().detachRunning(context.memoryLimitBytes());
            var _ = transaction().beginStatement(true);
            beginAttempt(false);
            transaction().allowRestart(false);
            isVerifiedForRoutines = true;
        }
        repeatable = false;
        return work.get();
    }

    /// Lets that run stand in for a transaction. Null ends that.
    void runDirectly(@Nullable DirectRun run) {
        direct = run;
    }

    /// Makes it one batch of a statement. Null ends that.
    void runBatch(@Nullable RunningBatch running) {
        batch = running;
    }

    @Nullable RunningBatch batch() {
        return batch;
    }

    // Definitions and rights

    @Override
    public Database database() {
        return database;
    }

    @Override
    public SqlTransaction transaction() {
        if (direct != null) throw Suspension.NEEDS_THREAD;
        return Objects.requireNonNull(context.state().started(), "no statement is running");
    }

    /// The one with which a statement would be planned now.
    SqlCatalog catalog() {
        SqlTransaction started = context.state().started();
        return started == null ? database.temporary().over(committedCatalog()) : started.catalog();
    }

    /// The node's copy, for a plan or read that verifies its version.
    SqlCatalog committedCatalog() {
        return database.cachedCatalog();
    }

    /// That of any database, outside the statement's snapshot.
    SqlCatalog newestCatalogOf(String name) {
        return database.newestCatalogOf(name);
    }

    @Override
    public CatalogNamespace names() {
        List<String> path = context.settings().parsed().searchPath();
        if (direct != null) return names.of(direct.catalog, access.usable(path));
        if (use == Use.NONE) use = Use.SOME;
        CatalogNamespace own =
                names.of(catalog(), context.state().started() == null ? path : access.usable(path));
        if (today.isInRoutine()) own = today.names(own);
        int body = context.standardBodyOid();
        return body == 0 ? own : own.forBody(body);
    }

    /// For a function such as `to_regclass`, whose use of the catalog no plan shows.
    CatalogNamespace namesForFunction() {
        context.deadline().requireThread();
        use = Use.SOME;
        return names();
    }

    /// The session has another store now.
    void forgetNames() {
        names.forget();
    }

    WritableTable writable(TableDefinition table) {
        return names.writable(names(), table);
    }

    RowStore rowsToRead(TableDefinition table) {
        if (direct != null) return direct.rows;
        if (batch != null) batch.beforeRead(table);
        context.side().use(table);
        // A plan locks only the tables that it names, since it may read few of their partitions.
        if (!table.traits().parentOids().isEmpty()) {
            transaction().outdatedChildren().requireReadable(table);
            transaction().readTables().lock(List.of(table.oid()));
        }
        return view.reader(table, transaction().rows(table));
    }

    SessionAccess access() {
        return access;
    }

    TodaysRights today() {
        return today;
    }

    /// Whether it has a catalog by which rights can be checked.
    boolean knowsRights() {
        return context.state().started() != null || direct != null;
    }

    @Override
    public SqlCatalog catalogOfRights() {
        if (use == Use.NONE) use = Use.SOME;
        return direct != null ? direct.catalog : today.catalog();
    }

    @Override
    public CatalogNamespace namesOfRights() {
        return today.names(names());
    }

    @Override
    public @Nullable SqlCatalog laterCatalog() {
        return today.laterCatalog();
    }

    @Override
    public SqlCatalog newestKnownCatalog() {
        return context.state().started() == null
                ? committedCatalog()
                : Objects.requireNonNullElseGet(
                        laterCatalog(), () -> direct != null ? direct.catalog : today.catalog());
    }

    @Override
    public @Nullable PastAccess pastOf(Relation relation) {
        return today.pastOf(relation);
    }

    void require(Need need) {
        access.require(need);
        requireWhole(need);
        verifyRightsOfView(need);
    }

    /// See [SessionAccess#requireAll].
    @SuppressWarnings("ReferenceEquality") // a proof that still holds comes back itself
    @Nullable Object requireAll(List<Need> needs, @Nullable Object proof) {
        Object now = access.requireAll(needs, proof);
        if (now == null || now != proof) needs.forEach(this::requireWhole);
        if (now == null)
            for (Need need : needs) {
                verifyRightsOfView(need);
                if (need.relation() instanceof View used)
                    verifier().verifyView(used.oid(), need.writesOrLocks());
            }
        return now;
    }

    /// A dump may lack another session's columns, because it could not restore them.
    private void requireWhole(Need need) {
        SqlCatalog catalog = direct != null ? direct.catalog : catalog();
        if (!catalog.hasTemporaryParts()) return;
        int oid = need.relation().oid();
        database.temporary()
                .locks()
                .requireWhole(
                        catalog,
                        oid,
                        parts ->
                                need.writesOrLocks()
                                        || (parts.hasColumns() && !context.settings().isDumping()));
    }

    /// A commit notices changes of the tables that it writes, but not of views.
    private void verifyRightsOfView(Need need) {
        if ((need.viewOid() != 0 || need.relation() instanceof View)
                && !access.identityIn(need.viewOid()).isSuperuser()) verifier().verifyCatalog();
    }

    /// For `nextval` and its relatives, which no repetition undoes. Empty if it is no sequence.
    Optional<SequenceDefinition> sequence(int oid) {
        if (!isVerifiedForRoutines || context.routines().isRunning()) verifier().verifyCatalog();
        return names().catalog().object(SequenceDefinition.class, oid);
    }

    SchemaChange changeTemporaryObjects() {
        verifier().verifyCatalog();
        return transaction().changeTemporaryObjects();
    }

    // What the statement is about to do

    /// Runs the plan of any statement that needs the store.
    StatementResult run(Statement syntax, Plan plan, @Nullable Object[] parameters) {
        if (syntax instanceof Ddl ddl && (hasChangedDatabase || context.side().skips(ddl)))
            return StatementResult.of(DdlStatements.command(ddl));
        context.side().beforeRun(syntax);
        if (plan instanceof RowPlan || !StatementPlanner.needsStore(syntax))
            return plan.run(parameters);
        // Like a query without tables, it accepts the catalog of a node that is cut off.
        if (syntax instanceof TransactionControl.SetConstraints && database.isCutOff())
            transaction().local().announce(false);
        if (!StatementPlanner.usesRowsOrLocksCatalog(syntax)) beforeCommand();
        StatementResult result = plan.run(parameters);
        hasChangedDatabase =
                depth == 0 && syntax instanceof Ddl ddl && DdlStatements.concernsWholeDatabase(ddl);
        if (syntax instanceof Command.Explain) verifier().verifyCatalog();
        return result;
    }

    /// Also for one that goes on with a new snapshot, after a wait or in its next transaction.
    void beforeCommand() {
        verifier().verifyCatalog();
    }

    /// The statement's description is about to reach the client.
    void beforeColumns() {
        verifier().verifyCatalogOnce();
    }

    /// The same for parameter types that were inferred from tables.
    void beforeParameterTypes() {
        long now = context.deadline().startMicros();
        if (Trust.PARAMETER_TYPES.covers(typesVerifiedMicros, now)) return;
        context.deadline().requireThread();
        verifier().verifyCatalog();
        typesVerifiedMicros = now;
    }

    long typesVerifiedMicros() {
        return typesVerifiedMicros;
    }

    /// Records the tables and views of a plan, and checks its rights, before it reads anything.
    Execution start(BoundStatement bound, boolean usesRelations, @Nullable Object[] parameters) {
        if (database.temporary().mayHaveLostAny()) {
            context.deadline().requireThread();
            verifier().verifyCatalog();
            database.temporary().requireNoDependentLost();
            for (Need need : bound.needs())
                database.temporary().requireNoneLostFor(need.relation(), transaction());
        }
        verifier().verifyEarlyIfOftenOutdated();
        Use before = use;
        Execution execution = bound.start(context, parameters);
        use = usesRelations || before == Use.SOME ? Use.SOME : Use.NONE;
        return execution;
    }

    /// Above READ COMMITTED, a query takes the snapshot of its block even if it has used nothing.
    /// Its first row is computed by now, so a block that begins with an advisory lock sees the last
    /// holder's commit.
    void beforeRows() {
        if (use == Use.SOME) verifier().verifyCatalog();
        else verifier().verifyForSnapshotOfBlock();
    }

    /// Once a row has left, the statement cannot start again with a fresher snapshot.
    void beforeStreaming() {
        verifier().verifyRegionalTables();
        transaction().store().freshness().settle();
    }

    /// Runs a step of an earlier query.
    boolean continueQuery(BooleanSupplier step) {
        return verifier().continueQuery(step);
    }

    void afterWrite(boolean hasWritten) {
        verifier().verifyWrittenTables(hasWritten);
    }

    /// A routine that has been replaced must not run, because not all its effects can be undone.
    void beforeRoutine() {
        transaction().local().announce(true);
        if (!isVerifiedForRoutines) verifier().verifyCatalogVersion();
        isVerifiedForRoutines = true;
    }

    long exportSnapshot() {
        verifier().verifyCatalogInSnapshot();
        transaction().store().freshness().settle();
        return transaction().store().exportSnapshot();
    }

    /// Call it before what no rollback undoes: a cursor's position, a prepared statement, `setval`,
    /// an unlock, a signal, a commit, data from the client.
    void forbidRepetition() {
        SqlTransaction started = context.state().started();
        if (started != null) {
            if (isOpen && repeatable && (depth > 0 || !isVerifiedForRoutines))
                started.verifier().verifyCatalog();
            started.store().freshness().settle();
        }
        repeatable = false;
        undo.keepSessionEffects();
    }

    /// Starts the statement again if the error may only mean that its catalog was old.
    void beforeError(SqlException error, SqlTransaction transaction) {
        context.deadline().requireThread();
        boolean isOutermost = depth == 0 && !context.routines().isRunning();
        boolean mayBeOutdated =
                isOutermost
                        ? repeatable && error.state() != SqlState.QUERY_CANCELED
                        // A handler catches errors for each row, so only those cost a read that
                        // concern names.
                        : error.state().code().startsWith("42")
                                || error.state() == SqlState.SERIALIZATION_FAILURE;
        if (mayBeOutdated) transaction.verifier().verifyCatalogAfter(error);
        if (error.state().isConstraintViolation())
            transaction.rowLocks().requireLockedTablesUnchanged();
    }

    private CatalogVerifier verifier() {
        return transaction().verifier();
    }

    // Repetition

    UndoLog undoLog() {
        return undo;
    }

    RoutineNotices notices() {
        return notices;
    }

    DrawnValues drawn() {
        return drawn;
    }

    long drawRandom(LongSupplier draw) {
        Trace trace = context.side().trace();
        if (trace != null) return trace.drawNumber(TentativeTransaction.Draw.RANDOM, draw);
        SqlTransaction started = context.state().started();
        return drawn.next(
                DrawnValues.Source.RANDOM,
                started != null && started.rowLocks().hasReadOrLocked(),
                draw);
    }

    /// The value of a column's default.
    long draw(SequenceDefinition sequence, Sequences sequences) {
        SqlTransaction transaction = transaction();
        transaction.rowLocks().beforeDraw(context.routines().isRunning());
        var source =
                new DrawnValues.Source(
                        sequence.oid(),
                        transaction.catalog().version(),
                        !context.state().tableLocks().isEmpty());
        return drawn.next(
                source,
                transaction.rowLocks().hasReadOrLocked(),
                () -> sequences.draw(sequence, transaction.store()));
    }

    /// A statement that must start again would waste a value of the sequence's new counter.
    void afterReplacedSequence() {
        verifier().verifyCatalogVersion();
    }

    boolean isRepeatable() {
        return repeatable;
    }

    boolean canRestart() {
        return repeatable && restartable && transaction().canRestartStatement();
    }

    /// Starts work that can be repeated by itself. Returns whether the statement so far can.
    boolean beginRepeatablePart() {
        boolean before = repeatable;
        repeatable = true;
        return before;
    }

    /// Ends what [#beginRepeatablePart] has begun, with its result.
    void endRepeatablePart(boolean before) {
        repeatable &= before;
    }

    // What it reads and writes

    StatementView view() {
        return view;
    }

    StatementWrites writes() {
        if (writes == null) writes = new StatementWrites(context);
        return writes;
    }

    /// Lets a statement inside the running one see its writes so far.
    void publishWrites() {
        if (writes != null && view.mayPublish()) writes.publish();
    }

    void releaseHeldRows() {
        if (writes != null) writes.releaseHeldRows();
    }
}
