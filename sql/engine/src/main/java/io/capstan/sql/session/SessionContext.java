package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.AccessSession;
import io.capstan.sql.access.PastAccess;
import io.capstan.sql.access.RowSecurityRules;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.binder.VariableValues;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowPolicies;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.MemberTable;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.statistics.SessionStatistics;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.Sequences;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.StatementView;
import io.capstan.sql.table.write.CommandProgress;
import io.capstan.sql.table.write.DeferredChecks;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowIds;
import io.capstan.sql.table.write.StatementWrites;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session as its statements see it.
final class SessionContext implements WriteContext, PlanningContext, AccessSession {
    /// What is put aside while a statement runs inside another.
    record Enclosing(
            @Nullable StatementWrites writes,
            StatementView view,
            MemoryAccounting.Enclosing memory) {}

    private static final long MAX_MEMORY_WAIT_MILLIS = 10_000;
    private static final long MEMORY_POLL_MILLIS = 20;

    private final Database database;
    private final SessionStatistics statistics;
    private final Settings settings;
    private final StatementDeadline deadline;
    private final TransactionState state;
    private final Sequences sequences;
    private final DrawnValues drawn;
    private final RowIds rowIds;
    private final SessionValues values;
    private final SessionAccess access;
    private final SessionActivity activity;
    private final SessionDirectory directory;
    private final long nodeStartMicros;
    private final Optional<AccessPolicy> policy;
    private final MemoryAccounting accounting;
    private final Map<Keyspace, List<KvShards.Shard>> shards = new LinkedHashMap<>();
    private final SessionNames names;
    private final ShownState shown = new ShownState(this);
    private @Nullable StatementWrites writes;
    private final TodaysRights today = new TodaysRights(this);
    private @Nullable DirectRun direct;
    private boolean functionUsedCatalog;
    private boolean repeatable;
    private boolean forbidsEvaluation;
    private boolean restartable;
    private final RoutineNotices routineNotices = new RoutineNotices();
    private @Nullable SessionRoutines routines;
    private StatementView view = new StatementView();
    private boolean catalogVerifiedForRoutines;
    private VariableValues variables = VariableValues.NONE;

    SessionContext(
            OpenSessionRequest request,
            Environment environment,
            Database database,
            SessionStatistics statistics,
            Settings settings,
            StatementDeadline deadline,
            SessionRoles roles,
            SessionActivity activity,
            SessionDirectory directory,
            SequenceBlocks blocks,
            long nodeStartMicros) {
        this.nodeStartMicros = nodeStartMicros;
        this.activity = activity;
        this.directory = directory;
        this.policy = roles.policy();
        this.access = new SessionAccess(roles, this);
        settings.follow(access, () -> routines().isRunningOrStarting());
        this.database = database;
        this.statistics = statistics;
        this.settings = settings;
        this.deadline = deadline;
        long sessionBits = environment.randomLong();
        this.state =
                new TransactionState(
                        database,
                        statistics,
                        settings,
                        deadline,
                        new AdvisoryLocks(database, sessionBits),
                        new SessionNotifications(
                                database, environment, deadline.client(), sessionBits),
                        new PendingRoles(roles, this),
                        () -> new SessionCheckpoint(this));
        this.sequences = new Sequences(database, blocks, state::started);
        this.drawn = new DrawnValues(deadline);
        this.accounting = new MemoryAccounting(environment.memory(), state);
        database.temporary()
                .chargeTo(
                        accounting.statement().outlasting(),
                        environment.memory().budget().limitBytes() / 2);
        this.rowIds = new RowIds(sessionBits);
        this.values = new SessionValues(this, request, environment);
        this.names = new SessionNames(this, values);
    }

    /// The one with which a statement would be planned now.
    SqlCatalog catalog() {
        SqlTransaction transaction = state.started();
        return transaction == null
                ? database.temporary().over(database.cachedCatalog())
                : transaction.catalog();
    }

    SessionAccess access() {
        return access;
    }

    @Override
    public void require(Need need) {
        access.require(need);
    }

    @Override
    public @Nullable Object requireAll(List<Need> needs, @Nullable Object proof) {
        return access.requireAll(needs, proof);
    }

    @Override
    public void requireExecute(int routineOid) {
        access.requireExecute(routineOid);
    }

    @Override
    public void requireExecute(FunctionDefinition function) {
        access.requireExecute(function);
    }

    @Override
    public void requireUsageFor(int routineOid) {
        access.requireUsageFor(routineOid);
    }

    @Override
    public boolean mayRun(int routineOid, List<Need> needs, List<Integer> namedOids) {
        return access.mayRun(routineOid, needs, namedOids);
    }

    @Override
    public void requireThread() {
        deadline.requireThread();
    }

    @Override
    public void requireDrawing(TableDefinition table, int sequenceOid) {
        if (!access.isSuperuser() && !access.rights().hasByName(table, Privilege.WRITE))
            access.require(names().catalog().sequence(sequenceOid), SqlPrivilege.bits("wU"));
    }

    @Override
    public String sessionUser() {
        return settings.get(Setting.SESSION_AUTHORIZATION);
    }

    @Override
    public String chosenRole() {
        return settings.parsed().user();
    }

    @Override
    public CatalogNamespace namesOfRights() {
        return today.names(names());
    }

    @Override
    public Optional<RowPolicies> policiesOf(BaseTable table, int viewOid) {
        return new RowSecurityRules(access, this).policiesOf(table, viewOid);
    }

    @Override
    public @Nullable Object policyKey(int tableOid) {
        return state.started() == null && direct == null
                ? null
                : new RowSecurityRules(access, this).key(tableOid);
    }

    @Override
    public boolean grantsByName() {
        return settings.get(Setting.GRANT_BY_NAME).equals("on");
    }

    @Override
    public boolean hasQuery(int viewOid, String sql) {
        return state.started() == null
                || catalogOfRights()
                        .object(ViewDefinition.class, viewOid)
                        .map(view -> view.sql().equals(sql))
                        .orElse(true);
    }

    @Override
    public boolean isRowSecurityOn() {
        return settings.get(Setting.ROW_SECURITY).equals("on");
    }

    @Override
    public SqlCatalog catalogOfRights() {
        return direct != null ? direct.catalog : today.catalog();
    }

    @Override
    public @Nullable SqlCatalog laterCatalog() {
        return today.laterCatalog();
    }

    @Override
    public @Nullable PastAccess pastOf(Relation relation) {
        return today.pastOf(relation);
    }

    @Override
    public SqlCatalog newestKnownCatalog() {
        return state.started() == null
                ? database.cachedCatalog()
                : Objects.requireNonNullElseGet(laterCatalog(), this::catalogOfRights);
    }

    TodaysRights today() {
        return today;
    }

    @Override
    public <T> T keepingSettings(Supplier<T> work) {
        Settings.Snapshot before = settings.snapshot();
        try {
            return work.get();
        } finally {
            settings.restore(before);
        }
    }

    @Override
    public void runAsOwnerOf(TableDefinition table, Runnable action) {
        routines().runAsOwnerOf(table.oid(), action);
    }

    @Override
    public void maintain(TableDefinition table, Runnable work) {
        access.runAsOwnerOf(table.oid(), work);
    }

    @Override
    public void requireUnrestricted(String action) {
        access.requireUnrestricted(action);
    }

    @Override
    public Database database() {
        return database;
    }

    Settings settings() {
        return settings;
    }

    StatementDeadline deadline() {
        return deadline;
    }

    TransactionState state() {
        return state;
    }

    /// Empty in an insecure cluster.
    Optional<AccessPolicy> policy() {
        return policy;
    }

    SessionActivity activity() {
        return activity;
    }

    long nodeStartMicros() {
        return nodeStartMicros;
    }

    SessionDirectory directory() {
        return directory;
    }

    ShownState shown() {
        return shown;
    }

    /// Forgets what an earlier statement or attempt has left.
    void beginAttempt(boolean mayRestart) {
        accounting.beginAttempt();
        view = new StatementView();
        catalogVerifiedForRoutines = false;
        routineNotices.rewind(0);
        access.beginStatement();
        today.beginAttempt();
        writes = null;
        shown.beginAttempt();
        shards.clear();
        functionUsedCatalog = false;
        repeatable = true;
        restartable = mayRestart;
    }

    /// The running statement is about to do something that no rollback undoes.
    void forbidRepetition() {
        SqlTransaction open = state.started();
        if (open != null) open.store().freshness().settle();
        repeatable = false;
    }

    /// Ends what [#beginRepeatablePart] has begun, with its result.
    void endRepeatablePart(boolean before) {
        repeatable &= before;
    }

    /// Starts work that can be repeated by itself. Returns whether the statement so far can.
    boolean beginRepeatablePart() {
        boolean before = repeatable;
        repeatable = true;
        return before;
    }

    void useRoutines(SessionRoutines ofSession) {
        routines = ofSession;
    }

    SessionRoutines routines() {
        return Objects.requireNonNull(routines);
    }

    void useVariables(VariableValues ofStatement) {
        variables = ofStatement;
    }

    @Override
    public VariableValues variables() {
        return variables;
    }

    RoutineNotices routineNotices() {
        return routineNotices;
    }

    /// Plans a statement that another user may have written, whose code must not run with this
    /// session's rights.
    RowPlan withoutEvaluation(Supplier<RowPlan> planning) {
        forbidsEvaluation = true;
        try {
            return planning.get();
        } finally {
            forbidsEvaluation = false;
        }
    }

    void requireEvaluation(String what) {
        if (forbidsEvaluation) throw SqlException.unsupported("evaluating " + what + " for advice");
    }

    boolean hasVerifiedOutermostStatement() {
        return catalogVerifiedForRoutines && !routines().isRunning();
    }

    /// A routine that has been replaced must not run, because not all its effects can be undone.
    void verifyCatalogForRoutines() {
        transaction().local().announce(true);
        if (!catalogVerifiedForRoutines) transaction().verifier().verifyCatalogVersion();
        catalogVerifiedForRoutines = true;
    }

    @Override
    public StatementView view() {
        return view;
    }

    /// Lets a statement inside the running one see its writes so far.
    void publishWrites() {
        if (writes != null && view.mayPublish()) writes.publish();
    }

    void releaseHeldRows() {
        if (writes != null) writes.releaseHeldRows();
    }

    /// With `sharesView`, the inner statement sees what the running one sees.
    Enclosing beginNested(boolean sharesView) {
        var enclosing = new Enclosing(writes, view, accounting.beginNested());
        writes = null;
        view = new StatementView(view, sharesView);
        return enclosing;
    }

    void endNested(Enclosing enclosing) {
        accounting.endNested(enclosing.memory());
        writes = enclosing.writes();
        view = enclosing.view();
    }

    /// Computes values of a row that a cursor gives now. The cursor has moved, so nothing is
    /// repeated.
    <T> T asPartOfFetch(Supplier<T> work) {
        if (!routines().isRunning()) {
            state.cursors().detachRunning(memoryLimitBytes());
            var _ = transaction().beginStatement(true);
            beginAttempt(false);
            transaction().allowRestart(false);
            catalogVerifiedForRoutines = true;
        }
        repeatable = false;
        return work.get();
    }

    boolean isRepeatable() {
        return repeatable;
    }

    @Override
    public boolean canRestart() {
        return repeatable && restartable && transaction().canRestartStatement();
    }

    @Override
    public void rowVanished() {
        if (canRestart()) throw new StatementRestart();
        throw StatementRestart.refusal();
    }

    /// For a function such as `nextval`, whose use of the catalog no plan shows.
    CatalogNamespace namesForFunction() {
        deadline.requireThread();
        functionUsedCatalog = true;
        return names();
    }

    boolean functionUsedCatalog() {
        return functionUsedCatalog;
    }

    @Override
    public int stagingRows() {
        return settings.parsed().stagingRows();
    }

    /// For a statement that writes or locks.
    void allowStaging() {

        transaction().store().staging().ifPresent(staging -> staging.stageBeyond(stagingRows()));
    }

    void requireReadWrite(String command) {
        if (settings.isReadOnly())
            throw SqlErrors.of(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute %s in a read-only transaction",
                    command);
    }

    @Override
    public CatalogNamespace names() {
        if (direct != null)
            return names.of(direct.catalog, access.usable(settings.parsed().searchPath()));
        SqlTransaction transaction = state.started();

        List<String> searchPath =
                transaction == null
                        ? settings.parsed().searchPath()
                        : access.usable(settings.parsed().searchPath());
        CatalogNamespace own = names.of(catalog(), searchPath);
        if (today.isInRoutine()) own = today.names(own);
        return routines != null && routines.standardBodyOid() != 0
                ? own.forBody(routines.standardBodyOid())
                : own;
    }

    @Override
    public WritableTable writable(TableDefinition table) {
        return names.writable(names(), table);
    }

    @Override
    public RowStore rowsToRead(TableDefinition table) {
        if (direct != null) return direct.rows;
        // A plan locks only the tables that it names, since it may read few of their partitions.
        if (!table.traits().parentOids().isEmpty()) {
            transaction().outdatedChildren().requireReadable(table);
            transaction().readTables().lock(List.of(table.oid()));
        }
        return view.reader(table, transaction().rows(table));
    }

    /// Lets that run stand in for a transaction. Null ends that.
    void runDirectly(@Nullable DirectRun run) {
        direct = run;
    }

    @Override
    public SqlTransaction transaction() {
        if (direct != null) throw Suspension.NEEDS_THREAD;
        return Objects.requireNonNull(state.started(), "no statement is running");
    }

    @Override
    public StatementWrites writes() {
        if (writes == null) writes = new StatementWrites(this);
        return writes;
    }

    @Override
    public CommandProgress progress() {
        return activity.commandProgress();
    }

    @Override
    public boolean isReplica() {
        return settings().get(Setting.REPLICATION_ROLE).equals("replica");
    }

    @Override
    public DeferredChecks deferredChecks() {
        return state.deferredChecks();
    }

    @Override
    public void rowChanged(StoredTable table, RowChange change) {
        state.cursors().rowChanged(table, change);
    }

    @Override
    public SessionStatistics statistics() {
        return statistics;
    }

    @Override
    public TableStatistics statisticsOf(BaseTable table) {
        if (table instanceof MemberTable member) return statisticsOf(member.own());
        if (table instanceof StoredTable root && root.hasDescendants())
            return root.tree().statistics(statistics::of);
        return table instanceof StoredTable stored
                ? statistics.of(stored.definition())
                : TableStatistics.UNKNOWN;
    }

    @Override
    public boolean isEnabled(String setting) {
        return settings.get(setting).equals("on");
    }

    @Override
    public List<KvShards.Shard> shardsOf(Keyspace keyspace) {
        KvShards all = database.store().shards();
        return shards.computeIfAbsent(
                keyspace,
                _ ->
                        database.isCutOff()
                                ? all.listAtHand(keyspace.name())
                                : all.list(keyspace.name()));
    }

    @Override
    public Sequences sequences() {
        deadline.requireThread(); // no rollback returns a value
        return sequences;
    }

    /// For what draws no value.
    Sequences sequencesOnLoop() {
        return sequences;
    }

    @Override
    public long nextValue(int sequenceOid) {
        SqlCatalog catalog = names().catalog();
        SequenceDefinition sequence = catalog.sequence(sequenceOid);
        long value =
                drawn.next(
                        new DrawnValues.Source(sequenceOid, catalog.version()),
                        () -> sequences.draw(sequence, transaction().store()));
        requireSameDatabase();
        return sequences.use(sequence, value);
    }

    /// Sequences use transactions of their own, which find the database by its present name.
    void requireSameDatabase() {
        transaction().store().requireSameKeyspace(database().keyspace());
    }

    DrawnValues drawn() {
        return drawn;
    }

    @Override
    public @Nullable Long rowVersion(TableDefinition table) {
        return state.ids().rowVersionFor(table.oid());
    }

    @Override
    public Bytes newRowId() {
        return rowIds.next(deadline.startMicros());
    }

    @Override
    public FunctionContext functions() {
        return values;
    }

    @Override
    public PushdownMode pushdown() {
        return view.showsEarlierValues() ? PushdownMode.OFF : settings.parsed().pushdown();
    }

    @Override
    public long memoryLimitBytes() {
        return settings.parsed().statementMemoryBytes();
    }

    @Override
    public StatementMemory memory() {
        return accounting.statement();
    }

    @Override
    public void awaitMemory(long bytes) {
        deadline.requireThread();
        for (long waited = 0;
                waited < MAX_MEMORY_WAIT_MILLIS && accounting.lacksForNow(bytes);
                waited += MEMORY_POLL_MILLIS) deadline.sleep(MEMORY_POLL_MILLIS);
        memory().adjust(bytes);
    }

    @Override
    public int chunkThresholdBytes() {
        return settings.parsed().chunkThresholdBytes();
    }

    MemoryAccounting accounting() {
        return accounting;
    }
}
