package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.activity.ClusterActivity;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.binder.RoutineTypes;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.binder.UpdatableView;
import io.capstan.sql.error.Notice;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.RoutineCalls;
import io.capstan.sql.function.SeededRandom;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionText;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.relation.CursorPositions;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.search.SearchSession;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.system.ObjectNames;
import io.capstan.sql.system.SystemSession;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectUses;
import io.capstan.sql.table.PolicyNamespace;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.statistics.StatisticsSummary;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.StoredIdentity;
import io.capstan.sql.table.write.DomainConstraints;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.Trace;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextStyle;
import io.capstan.sql.type.Tids;
import io.capstan.sql.type.TypeKind;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session as functions, casts and system tables see it.
final class SessionValues
        implements CursorPositions, FunctionContext, SearchSession, SystemSession {
    private final SessionContext context;
    private final OpenSessionRequest request;
    private final Environment environment;
    private @Nullable DomainConstraints domainConstraints;
    private final Tids.Printed printedTids = new Tids.Printed();
    private final SeededRandom seededRandom = new SeededRandom();

    SessionValues(SessionContext context, OpenSessionRequest request, Environment environment) {
        this.context = context;
        this.request = request;
        this.environment = environment;
    }

    SessionContext context() {
        return context;
    }

    SqlChanges changes() {
        return environment.changes();
    }

    @Override
    public Optional<SqlSagas> sagas() {
        context.deadline().requireThread();
        return environment.sagas();
    }

    @Override
    public List<ReplicationSlot> replicationSlots() {
        return context.slots().all();
    }

    int processId() {
        return request.processId();
    }

    @Override
    public ZoneId timeZone() {
        return context.settings().parsed().timeZone();
    }

    @Override
    public TextStyle style() {
        return context.settings().parsed().style();
    }

    @Override
    public long transactionUnixMicros() {
        return context.state().startMicros();
    }

    @Override
    public long statementUnixMicros() {
        Trace trace = context.side().trace();
        long start = context.deadline().startMicros();
        return trace == null ? start : trace.statementMicros(start);
    }

    @Override
    public long clockUnixMicros() {
        Trace trace = context.side().trace();
        return trace == null
                ? environment.unixMicros()
                : trace.drawNumber(TentativeTransaction.Draw.CLOCK, environment::unixMicros);
    }

    @Override
    public Optional<Tids.Printed> printedTids() {
        return Optional.of(printedTids);
    }

    @Override
    public SeededRandom seededRandom() {
        return seededRandom;
    }

    @Override
    public Object settingsState() {
        return context.settings().snapshot().effective();
    }

    @Override
    public long randomLong() {
        return context.statement().drawRandom(environment::randomLong);
    }

    @Override
    public void reserveValue(long bytes) {
        context.memory().chargePeak(bytes);
    }

    @Override
    public void checkInterrupt() {
        context.deadline().check();
        if (context.givingWay != null) context.givingWay.check();
    }

    @Override
    public void beforeCall(FunctionDefinition function) {
        context.deadline().loop().beforeCall(function);
        context.routines().beforeCall(function);
        context.requireExecute(function);
    }

    @Override
    public DeclaredType declaredType(TypeName name) {
        return RoutineTypes.resolve(name, context.statement().namesForFunction());
    }

    @Override
    public RoutineCalls routines() {
        return context.routines();
    }

    @Override
    public String queryText(ViewDefinition view, boolean pretty, int wrapColumn) {
        CatalogNamespace names = context.names();
        return ExplicitViewText.printed(
                (View) names.relation(view), view.sql(), names, pretty, wrapColumn);
    }

    @Override
    public Optional<String> bodyText(RoutineDefinition routine) {
        return StandardBody.of(routine)
                .map(body -> body.shown(context.names().forBody(routine.oid())));
    }

    @Override
    public String conditionText(RowPolicy policy, String storedSql) {
        CatalogNamespace names = context.names();
        ObjectProperty property =
                storedSql.equals(policy.using())
                        ? ObjectProperty.BINDINGS
                        : ObjectProperty.INPUT_BINDINGS;
        return ExplicitViewText.condition(
                names.relation(names.catalog().table(policy.parentOid())),
                storedSql,
                new PolicyNamespace(names.withoutSearchPath(), Need.IN_POLICY)
                        .forStoredText(property.bindings(names.catalog(), policy.oid())),
                names);
    }

    @Override
    public Optional<BitSet> writableColumns(ViewDefinition view) {
        return UpdatableView.writableColumns(context.names().relation(view), context.names());
    }

    @Override
    public List<Prepared> preparedStatements() {
        return context.shown().preparedStatements();
    }

    @Override
    public List<ObjectUse> objectUses(List<Integer> relationOids) {
        return ObjectUses.withRelations(context.statement().namesForFunction(), relationOids);
    }

    @Override
    public String objectName(TypeKind kind, long oid) {
        return ObjectNames.name(this, kind, oid);
    }

    @Override
    public long objectId(TypeKind kind, String name) {
        return ObjectNames.oid(this, kind, name);
    }

    @Override
    public void checkDomain(SqlType domain, @Nullable Object value) {
        if (domainConstraints == null || !domainConstraints.isCurrent())
            domainConstraints = new DomainConstraints(context);
        context.requireEvaluation("the checks of a domain");
        domainConstraints.check(domain, value);
    }

    @Override
    public <T> T service(Class<T> type) {
        return type.cast(this);
    }

    @Override
    public Optional<DatabaseLocale> localeOf(String name) {
        return context.shown().localeOf(name);
    }

    @Override
    public <T> T keptByDump(Class<T> type, Supplier<T> computation) {
        return context.shown().keptByDump(type, computation);
    }

    @Override
    public SqlCatalog catalog() {
        return context.shown().catalog();
    }

    @Override
    public SqlCatalog listedCatalog() {
        return context.shown().listedCatalog();
    }

    @Override
    public <T> Optional<T> afterLastLockHolder(
            Optional<T> found, Function<SqlCatalog, Optional<T>> lookup) {
        return context.routines().isRunning()
                        && (!context.state().advisoryLocks().isEmpty()
                                || context.transaction().holdsRowLocks())
                ? context.transaction().nested().lookUpAgain(found, lookup, context.canRestart())
                : found;
    }

    @Override
    public List<String> searchPath() {
        List<String> path =
                new ArrayList<>(context.statement().namesForFunction().existingSearchPath());
        if (!path.contains(CatalogNamespace.SYSTEM_SCHEMA))
            path.addFirst(CatalogNamespace.SYSTEM_SCHEMA);
        if (context.names().searchesTemporaryFirst())
            path.addFirst(SchemaDefinition.TEMPORARY.name());
        return path;
    }

    @Override
    public String user() {
        return context.access().user();
    }

    @Override
    public String database() {
        return request.database();
    }

    @Override
    public String databaseId() {
        return new StoredIdentity(context.database()).find().orElse("");
    }

    @Override
    public KvDatabase store() {
        return context.database().store();
    }

    @Override
    public List<BatchRun> batchRuns() {
        context.deadline().requireThread();
        return BatchRun.all(context.transaction());
    }

    @Override
    public Database reachedDatabase() {
        context.deadline().requireThread();
        return context.database();
    }

    @Override
    public LargeObjects largeObjects() {
        return context.largeObjects();
    }

    @Override
    public Bytes contentOf(LargeObject object) {
        return context.view()
                .earlierBytes(largeObjects(), object, 0, Integer.MAX_VALUE)
                .orElseGet(() -> largeObjects().read(object, 0, object.length()));
    }

    @Override
    public List<String> databases() {
        Set<String> names = new TreeSet<>(KeyspaceNames.BUILT_IN_DATABASES);
        names.addAll(KeyspaceNames.databases(context.database().store().keyspacesAtHand()));
        return List.copyOf(names);
    }

    @Override
    public List<SystemSession.Setting> settings() {
        return new SettingCommands(context).all();
    }

    @Override
    public Optional<String> setting(String name) {
        return context.settings().find(name);
    }

    @Override
    public void changeSetting(String name, String value) {
        context.settings().set(name, value, false);
    }

    @Override
    public void notice(Notice notice) {
        // The loop may repeat its work, or share it with later statements.
        context.deadline().requireThread();
        context.settings().notice(notice);
    }

    @Override
    public List<StoredSetting> storedSettings() {
        return new StoredSettingCommands(context).all();
    }

    @Override
    public List<StoredSetting> storedSettingsAtHand() {
        return new StoredSettingCommands(context).atHand();
    }

    @Override
    public PartitionText partitionText(TableDefinition table) {
        return new PartitionText(PartitionKeys.bind(table, context.names()), this);
    }

    @Override
    public List<TableDefinition> partitionsInOrder(TableDefinition table) {
        return context.names().partitions(table).partitions();
    }

    @Override
    public long temporaryBytes(int storageId) {
        return context.database().temporary().bytesOf(storageId);
    }

    @Override
    public boolean isSecure() {
        return context.policy().isPresent();
    }

    @Override
    public ClusterActivity clusterActivity() {
        return context.shown().clusterActivity();
    }

    @Override
    public List<SystemSession.Cursor> cursors() {
        return context.state().cursors().declared();
    }

    @Override
    public void requireFetchedRow(String cursor, @Nullable Object version) {
        if (context.database().store().isKnownToAllow(Feature.ROW_VERSIONS))
            context.state()
                    .cursors()
                    .find(cursor)
                    .requireFetchedRow(version, context.state().ids().isOwn(version));
    }

    @Override
    public List<@Nullable Object> currentKey(String cursor, BaseTable table) {
        return context.state().cursors().currentKey(cursor, table);
    }

    @Override
    public Map<Integer, Long> lastValues(List<SequenceDefinition> sequences) {
        return context.sequences().lastValues(sequences);
    }

    @Override
    public Namespace names() {
        return context.statement().namesForFunction();
    }

    @Override
    public FunctionCatalog functionCatalog() {
        return context.statement().namesForFunction().builtInFunctions();
    }

    @Override
    public StatisticsSummary statisticsSummary(int tableOid) {
        return context.shown().statistics().getOrDefault(tableOid, StatisticsSummary.NONE);
    }

    @Override
    public Map<Integer, List<ColumnStatistics>> columnStatistics() {
        return context.statistics().columns(context.database().levelAtHand());
    }

    @Override
    public SessionAccess access() {
        return context.access();
    }

    @Override
    public List<OutputColumn> viewColumns(ViewDefinition view) {
        return ExplicitViewText.columns(context.names().view(view), context.names());
    }

    @Override
    public DatabaseCounters counters(String database) {
        return environment.counters(database);
    }

    @Override
    public List<LogFile> logFiles() {
        return environment.logFiles();
    }

    @Override
    public long nodeStartMicros() {
        return context.nodeStartMicros();
    }
}
