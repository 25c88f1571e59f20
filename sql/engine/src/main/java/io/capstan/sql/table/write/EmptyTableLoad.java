package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.table.statistics.PendingStatistics;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lets a large COPY into an empty table be a [TableLoad]. It fills new storage, and stops nobody
/// meanwhile. At its end that storage takes the place of the empty one. If another session has got
/// in the way, it inserts the loaded rows as any statement does.
///
/// Invariant: the replaced storage has no row, and gets none. It is found empty behind a fence, on
/// which the commit depends. See sql/design/loads.md.
public final class EmptyTableLoad {
    /// A node keeps its shared lock for a moment after its last writer has ended.
    private static final int LOCK_ATTEMPTS = 4;

    private static final long LOCK_PAUSE_MILLIS = 60;

    private final WritableTable table;
    private final WritableTable loaded;
    private final SchemaChange change;
    private final WriteContext context;
    private final PendingStatistics statisticsBefore;

    private EmptyTableLoad(WritableTable table, SchemaChange change, WriteContext context) {
        this.table = table;
        this.change = change;
        this.context = context;
        loaded = table.in(change.withNewStorage(table.definition()));
        statisticsBefore = context.statistics().savepoint();
    }

    /// Empty if the rows must go to the table's present storage.
    public static Optional<EmptyTableLoad> begin(WritableTable table, WriteContext context) {
        if (!suits(context.transaction())
                || !context.transaction().schema().isUntouched(table.definition())
                || !suits(table.definition(), context.names().catalog())
                || !checksEachRowAlone(table)
                || !isEmpty(table, context)
                || hasOwnShards(table.definition(), context)) return Optional.empty();
        return context.transaction()
                .tryLockCatalog()
                .map(change -> new EmptyTableLoad(table, change, context));
    }

    /// A block would keep the other writers waiting until its client commits.
    private static boolean suits(SqlTransaction transaction) {
        return !transaction.isInBlock()
                && transaction.isolation() == Isolation.READ_COMMITTED
                && !transaction.schema().isChanging()
                && transaction.database().store().isKnownToAllow(Feature.LOADS_INTO_EMPTY_TABLES);
    }

    /// A regional table must not depend on the catalog's region, and a feed follows only a single
    /// table to new storage.
    private static boolean suits(TableDefinition table, SqlCatalog catalog) {
        return StoredPages.existFor(table)
                && TableVersionRow.existsFor(table)
                && !table.storage().isTemporary()
                && !table.storage().isRegional()
                && !table.isPartitioned()
                && table.traits().parentOids().isEmpty()
                && catalog.children(table.oid()).isEmpty()
                && table.allIndexes().stream().allMatch(IndexDefinition::isValid);
    }

    /// Whatever finds the table by the catalog would not see the loaded rows.
    private static boolean checksEachRowAlone(WritableTable table) {
        return !table.hasTriggers()
                && !table.expressions().callsRoutines()
                && table.deferrableKeys().isEmpty()
                && table.exclusions().isEmpty()
                && table.availableLinks.isEmpty()
                && table.definition().foreignKeys().stream()
                        .noneMatch(key -> key.parentOid() == table.definition().oid());
    }

    private static boolean isEmpty(WritableTable table, WriteContext context) {
        return table.stored().scanAll(context).next() == null;
    }

    /// Somebody may have split the table for this load.
    private static boolean hasOwnShards(TableDefinition table, WriteContext context) {
        Keyspace keyspace = table.storage().keyspace();
        List<Bytes> prefixes = table.storageIds().stream().map(StorageKeys::prefix).toList();
        return keyspace.ordered()
                && context.transaction().database().store().shards().list(keyspace.name()).stream()
                        .anyMatch(shard ->
                                prefixes.stream().anyMatch(shard.range().from()::startsWith));
    }

    /// Where the statement puts its rows.
    public WritableTable target() {
        return loaded;
    }

    /// Call it when the statement has written and checked all rows.
    public void finish() {
        if (!replaceStorage()) insertLoadedRows();
    }

    private boolean replaceStorage() {
        SqlTransaction transaction = context.transaction();
        TableDefinition empty = table.definition();
        transaction.advanceSnapshot();
        int propertyOid = transaction.database().newId();
        if (!isEmpty(table, context) || !lockOutWriters() || !isUnchanged(propertyOid))
            return false;
        change.excludeWriters(empty);
        if (!isEmpty(table, context)) return false;
        transaction.editCatalog(transaction.catalog().withFilled(loaded.definition(), propertyOid));
        return true;
    }

    /// A concurrent index build goes on beside writers, and so does a change of options.
    private boolean isUnchanged(int propertyOid) {
        Database database = context.transaction().database();
        SqlCatalog newest = database.computeSeparately(database::readCatalog);
        TableDefinition planned = table.definition();
        return newest.entry(planned.oid()).equals(Optional.of(planned))
                && suits(planned, newest)
                && context.transaction()
                        .schema()
                        .couldCommit(
                                context.transaction()
                                        .catalog()
                                        .withFilled(loaded.definition(), propertyOid),
                                newest);
    }

    private boolean lockOutWriters() {
        for (int attempt = 1; !change.tryLockOutWriters(table.definition()); attempt++) {
            if (attempt == LOCK_ATTEMPTS) return false;
            context.sleep(LOCK_PAUSE_MILLIS);
        }
        return true;
    }

    /// The commit leaves the loaded storage to the cleaner.
    private void insertLoadedRows() {
        context.statistics().rollbackTo(statisticsBefore);
        TableWriter writer = context.writes().writer(table);
        new RowBatches(loaded.stored().scanAll(context), context)
                .forEach(batch -> {
                    for (@Nullable Object[] row : batch) renewRowId(row, writer.rules());
                    writer.insert(batch);
                });
        context.writes().finish();
    }

    /// Another load can have made the same id.
    private void renewRowId(@Nullable Object[] row, RowRules rules) {
        Arrays.fill(row, table.definition().columns().size(), row.length, RowMarkers.DEFAULT);
        rules.applyDefaults(row);
    }
}
