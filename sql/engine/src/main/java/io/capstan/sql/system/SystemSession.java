package io.capstan.sql.system;

import io.capstan.core.Bytes;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.activity.ClusterActivity;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.partition.PartitionText;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.statistics.StatisticsSummary;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the system tables and functions need to know of the session that uses them.
public interface SystemSession extends TypeContext {
    /// A row of `pg_settings`. With a unit, the value is a plain number.
    record Setting(
            String name,
            String value,
            @Nullable String unit,
            String description,
            AcceptedValues accepted,
            String initialValue,
            String resetValue,
            String source) {}

    /// What a setting can be set to.
    ///
    /// @param bounds the least and the greatest number, or none
    record AcceptedValues(
            boolean isReadOnly, String typeName, List<String> bounds, List<String> choices) {}

    /// What ALTER DATABASE or ALTER ROLE has stored, as `name=value`. An empty name stands for all.
    record StoredSetting(String database, String role, String assignment) {}

    /// A segment of the node's log.
    record LogFile(String name, long sizeBytes, long modifiedUnixMicros) {}

    /// A row of `pg_cursors`.
    record Cursor(
            String name,
            String statement,
            boolean held,
            boolean binary,
            boolean scrollable,
            long createdUnixMicros) {}

    /// A row of `pg_prepared_statements`.
    record Prepared(
            String name,
            String text,
            long createdUnixMicros,
            List<SqlType> parameterTypes,
            boolean fromSql) {}

    default List<Prepared> preparedStatements() {
        return List.of();
    }

    /// The catalog as the running statement sees it.
    SqlCatalog catalog();

    /// The part of it that the system tables list, which may lack the key-value tables.
    default SqlCatalog listedCatalog() {
        return catalog();
    }

    /// Corrects what `lookup` has `found` in [#catalog], for a routine that holds an advisory lock
    /// or that of a row: it must see what the last holder has created or dropped.
    <T> Optional<T> afterLastLockHolder(
            Optional<T> found, Function<SqlCatalog, Optional<T>> lookup);

    /// The schemas of `search_path` that exist, in order. `pg_catalog` is always searched first.
    List<String> searchPath();

    /// For a partitioned table.
    default PartitionText partitionText(TableDefinition table) {
        throw new IllegalStateException("the session has no partitioned tables");
    }

    default List<TableDefinition> partitionsInOrder(TableDefinition table) {
        return catalog().children(table.oid());
    }

    /// What the rows or index entries of a temporary table take.
    default long temporaryBytes(int storageId) {
        return 0;
    }

    String user();

    ClusterActivity clusterActivity();

    Optional<SqlSagas> sagas();

    List<BatchRun> batchRuns();

    /// Those of all databases.
    default List<ReplicationSlot> replicationSlots() {
        return List.of();
    }

    /// For rows that are read outside the statement's snapshot.
    Database reachedDatabase();

    SessionAccess access();

    @Override
    default String aclItem(String text) {
        return AclText.normalize(text, access());
    }

    boolean isSecure();

    String database();

    /// What its sagas know the database by; empty before the first one.
    String databaseId();

    KvDatabase store();

    LargeObjects largeObjects();

    Bytes contentOf(LargeObject object);

    /// The type that this name means in the signature of a routine.
    DeclaredType declaredType(TypeName name);

    /// The names of all databases.
    List<String> databases();

    /// For a value that depends only on the catalog and the search path. A dump, which asks several
    /// times, keeps it.
    <T> T keptByDump(Class<T> type, Supplier<T> computation);

    /// Empty if the database is down.
    Optional<DatabaseLocale> localeOf(String database);

    List<Setting> settings();

    List<StoredSetting> storedSettings();

    /// Those that `pg_roles` needs, as far as they can be read at once.
    List<StoredSetting> storedSettingsAtHand();

    /// The query of a view, written so that it would mean the same if this session ran it.
    String queryText(ViewDefinition view, boolean pretty, int wrapColumn);

    /// The same for a routine's body, if it is written with RETURN or BEGIN ATOMIC.
    Optional<String> bodyText(RoutineDefinition routine);

    /// The same for a condition of a policy.
    String conditionText(RowPolicy policy, String storedSql);

    /// The positions of the columns that a write to the view can assign; nothing if it is not
    /// updatable.
    default Optional<BitSet> writableColumns(ViewDefinition view) {
        return Optional.empty();
    }

    /// With their sources.
    List<OutputColumn> viewColumns(ViewDefinition view);

    /// What the sessions of this node have done in the database.
    DatabaseCounters counters(String database);

    long nodeStartMicros();

    List<LogFile> logFiles();

    /// What the definitions of these tables and views use.
    default List<ObjectUse> objectUses(List<Integer> relationOids) {
        return List.of();
    }

    /// The open cursors that DECLARE has made.
    List<Cursor> cursors();

    /// The last value that any session has reserved, by oid. An unused sequence has none.
    Map<Integer, Long> lastValues(List<SequenceDefinition> sequences);

    FunctionCatalog functionCatalog();

    /// The names with which stored expressions are bound.
    Namespace names();

    /// Read once for a statement.
    StatisticsSummary statisticsSummary(int tableOid);

    /// By the oid of their table.
    Map<Integer, List<ColumnStatistics>> columnStatistics();
}
