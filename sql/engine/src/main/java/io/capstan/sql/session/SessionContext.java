package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.AccessSession;
import io.capstan.sql.access.RowSecurityRules;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.ReplicationSlot;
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
import io.capstan.sql.relation.RowPolicies;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.BatchScan;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.MemberTable;
import io.capstan.sql.table.StatementView;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.statistics.SessionStatistics;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.Sequences;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.UndoLog;
import io.capstan.sql.table.write.BuildNodes;
import io.capstan.sql.table.write.CommandProgress;
import io.capstan.sql.table.write.DeferredChecks;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowIds;
import io.capstan.sql.table.write.StatementWrites;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.tentative.SideStore;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.Trace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session as its statements see it. It holds the session's parts, and passes all that belongs
/// to the running statement on to the [OpenStatement].
final class SessionContext implements WriteContext, PlanningContext, AccessSession {
    /// Null unless the node rebuilds an index in this session by itself.
    @Nullable GivingWay givingWay;

    private static final long MAX_MEMORY_WAIT_MILLIS = 10_000;
    private static final long MEMORY_POLL_MILLIS = 20;

    private final Database database;
    private final SessionStatistics statistics;
    private final Settings settings;
    private final StatementDeadline deadline;
    private final TransactionState state;
    private final Sequences sequences;
    private final Environment environment;
    private final RowIds rowIds;
    private final SessionValues values;
    private final OpenStatement statement;
    private final SessionSide side;
    private final SessionAccess access;
    private final SessionActivity activity;
    private final SessionDirectory directory;
    private final long nodeStartMicros;
    private final Optional<AccessPolicy> policy;
    private final MemoryAccounting accounting;
    private final ShownState shown = new ShownState(this);
    private final SessionSlots slots = new SessionSlots(this);
    private boolean forbidsEvaluation;
    private @Nullable SessionRoutines routines;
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
            Engine engine) {
        this.nodeStartMicros = engine.startMicros();
        this.activity = activity;
        this.directory = directory;
        this.policy = roles.policy();

        this.database = database;
        this.statistics = statistics;
        this.settings = settings;
        this.deadline = deadline;
        this.side = new SessionSide(this, engine);
        this.statement = new OpenStatement(this, roles);
        this.access = statement.access();
        settings.follow(access, () -> routines().isRunningOrStarting());
        UndoLog undo = statement.undoLog();
        this.environment = environment;
        long sessionBits = environment.randomLong();
        this.state =
                new TransactionState(
                        database,
                        statistics,
                        settings,
                        deadline,
                        new AdvisoryLocks(database, sessionBits, undo),
                        new SessionNotifications(
                                database, environment, deadline.client(), sessionBits, undo),
                        new PendingRoles(roles, this),
                        undo,
                        () -> new SessionCheckpoint(this));
        this.sequences =
                new Sequences(database, blocks, state::started, statement::afterReplacedSequence);

        this.accounting = new MemoryAccounting(environment.memory(), state);
        database.temporary()
                .chargeTo(
                        accounting.statement().outlasting(),
                        environment.memory().budget().limitBytes() / 2);
        this.rowIds = new RowIds(sessionBits);
        this.values = new SessionValues(this, request, environment);
    }

    OpenStatement statement() {
        return statement;
    }

    SessionSlots slots() {
        return slots;
    }

    @Override
    public boolean hasSlots(String databaseName) {
        return slots.all().stream().anyMatch(slot -> slot.database().equals(databaseName));
    }

    @Override
    public void dropSlotsOf(String databaseName) {
        slots.dropAllOf(databaseName);
    }

    SessionSide side() {
        return side;
    }

    SessionAccess access() {
        return access;
    }

    @Override
    public void require(Need need) {
        statement.require(need);
    }

    @Override
    public @Nullable Object requireAll(List<Need> needs, @Nullable Object proof) {
        return statement.requireAll(needs, proof);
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
        if (access.isSuperuser() || access.rights().hasByName(table, Privilege.WRITE)) return;
        SequenceDefinition sequence = names().catalog().sequence(sequenceOid);
        // ADD COLUMN fills a serial column before any role has rights to its new sequence.
        SequenceDefinition.Owner column = sequence.owner();
        if (column != null
                && column.tableOid() == table.oid()
                && transaction().schema().isCreating(sequenceOid)) return;
        access.require(sequence, SqlPrivilege.bits("wU"));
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
    public Optional<RowPolicies> policiesOf(BaseTable table, int viewOid) {
        return new RowSecurityRules(access).policiesOf(table, viewOid);
    }

    @Override
    public @Nullable Object policyKey(int tableOid) {
        return statement.knowsRights() ? new RowSecurityRules(access).key(tableOid) : null;
    }

    @Override
    public boolean grantsByName() {
        return settings.get(Setting.GRANT_BY_NAME).equals("on");
    }

    @Override
    public boolean hasQuery(int viewOid, String sql) {
        return state.started() == null
                || statement
                        .catalogOfRights()
                        .object(ViewDefinition.class, viewOid)
                        .map(view -> view.sql().equals(sql))
                        .orElse(true);
    }

    @Override
    public boolean isRowSecurityOn() {
        return settings.get(Setting.ROW_SECURITY).equals("on");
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

    Database database() {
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

    void useRoutines(SessionRoutines ofSession) {
        routines = ofSession;
    }

    SessionRoutines routines() {
        return Objects.requireNonNull(routines);
    }

    /// See [SessionRoutines#standardBodyOid].
    int standardBodyOid() {
        return routines == null ? 0 : routines.standardBodyOid();
    }

    void useVariables(VariableValues ofStatement) {
        variables = ofStatement;
    }

    @Override
    public VariableValues variables() {
        return variables;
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

    @Override
    public StatementView view() {
        return statement.view();
    }

    @Override
    public boolean canRestart() {
        return statement.canRestart();
    }

    @Override
    public void rowVanished() {
        if (canRestart()) throw new StatementRestart();
        throw StatementRestart.refusal();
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
        return statement.names();
    }

    @Override
    public WritableTable writable(TableDefinition table) {
        return statement.writable(table);
    }

    @Override
    public RowStore rowsToRead(TableDefinition table) {
        return statement.rowsToRead(table);
    }

    @Override
    public SqlTransaction transaction() {
        return statement.transaction();
    }

    @Override
    public StatementWrites writes() {
        return statement.writes();
    }

    @Override
    public CommandProgress progress() {
        return activity.commandProgress();
    }

    @Override
    public void scanned(int rows) {
        progress().scanned(rows);
    }

    @Override
    public int distributedBuildRows() {
        return Integer.parseInt(settings.get(Setting.DISTRIBUTED_BUILD_ROWS));
    }

    @Override
    public BuildNodes buildNodes() {
        return directory.buildNodes(deadline);
    }

    @Override
    public List<String> slotNames() {
        return slots().all().stream()
                .filter(slot -> slot.database().equals(database().name()) && slot.loss().isEmpty())
                .map(ReplicationSlot::name)
                .toList();
    }

    @Override
    public SqlTransaction transactionAt(HybridTime snapshot) {
        return SqlTransaction.withSnapshot(state.parts(), snapshot.value());
    }

    @Override
    public void sleep(long millis) {
        deadline.sleep(millis);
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
        Trace trace = side.trace();
        if (trace != null) {
            side.use(table.definition());
            trace.changed(statement.catalog(), table, change, this);
        }
        RunningBatch batch = statement.batch();
        if (batch != null) batch.rowChanged(table, change);
        if (change.before() != null) state.cursors().rowChanged(table, change);
    }

    @Override
    public boolean isTraced() {
        return side.trace() != null;
    }

    @Override
    public void assignValues(
            StoredTable table,
            @Nullable Object[] before,
            @Nullable Object[] after,
            List<Integer> plain,
            Map<Integer, String> computed,
            boolean givesWholeRow) {
        boolean isOfClient = givesWholeRow && !routines().isRunning();
        Objects.requireNonNull(side.trace())
                .assign(statement.catalog(), table, before, after, plain, computed, isOfClient);
    }

    @Override
    public void triggersFired(StoredTable table, RowChange update, @Nullable Object[] given) {
        @Nullable Object[] before = Objects.requireNonNull(update.before());
        Objects.requireNonNull(side.trace())
                .triggered(statement.catalog(), table, before, given, update.result());
    }

    @Override
    public @Nullable BatchScan batchScanOf(int tableOid) {
        RunningBatch batch = statement.batch();
        return batch == null ? null : batch.scanOf(tableOid);
    }

    @Override
    public boolean isReadInBatches(BaseTable table) {
        return batchScanOf(table.oid()) != null;
    }

    @Override
    public SessionStatistics statistics() {
        return statistics;
    }

    @Override
    public TableStatistics statisticsOf(BaseTable table) {
        if (table instanceof MemberTable member) return statisticsOf(member.own());
        if (table instanceof StoredTable root && root.hasDescendants())
            return root.tree().statistics(this::statisticsOfRows);
        return table instanceof StoredTable stored
                ? statisticsOfRows(stored.definition())
                : TableStatistics.UNKNOWN;
    }

    /// A batch sees few rows of its target, which lets it look up their partners in a join.
    private TableStatistics statisticsOfRows(TableDefinition table) {
        TableStatistics all = statistics.of(table);
        BatchScan batch = batchScanOf(table.oid());
        return batch == null
                ? all
                : new TableStatistics(
                        Math.min(all.rows(), batch.maxRowsOf(table.oid())),
                        all.analyzedMicros(),
                        all.columns());
    }

    @Override
    public String setting(String name) {
        return settings.get(name);
    }

    @Override
    public boolean isEnabled(String setting) {
        return setting(setting).equals("on");
    }

    @Override
    public List<KvShards.Shard> shardsOf(Keyspace keyspace) {
        return shown.shardsOf(keyspace);
    }

    @Override
    public LargeObjects largeObjects() {
        if (side.isTentative()) throw SideStore.mustWait("large objects");
        return state.largeObjects(transaction());
    }

    @Override
    public SchemaChange changeTemporaryObjects() {
        return statement.changeTemporaryObjects();
    }

    @Override
    public Sequences sequences() {
        deadline.requireThread(); // no rollback returns a value
        return sequences;
    }

    Environment environment() {
        return environment;
    }

    /// For what draws no value.
    Sequences sequencesOnLoop() {
        return sequences;
    }

    @Override
    public long nextValue(int sequenceOid) {
        SequenceDefinition sequence = names().catalog().sequence(sequenceOid);
        long value = statement.draw(sequence, sequences);
        requireSameDatabase();
        return sequences.use(sequence, value);
    }

    /// Sequences use transactions of their own, which find the database by its present name.
    void requireSameDatabase() {
        transaction().store().requireSameKeyspace(database().keyspace());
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
    public Bytes newRowId(TableDefinition table) {
        Trace trace = side.trace();
        return trace == null
                ? WriteContext.super.newRowId(table)
                : trace.draw(
                        TentativeTransaction.Draw.ROW_ID, () -> WriteContext.super.newRowId(table));
    }

    @Override
    public FunctionContext functions() {
        return values;
    }

    @Override
    public PushdownMode pushdown() {
        return view().showsEarlierValues() ? PushdownMode.OFF : settings.parsed().pushdown();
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
