package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.binder.VariableValues;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.TableContext;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.statistics.SessionStatistics;
import io.capstan.sql.table.transaction.PublishedWrites;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What changing a table needs of the session.
public interface WriteContext extends TableContext {
    /// In a formula of [#assignValues], an aggregate of a table.
    String AGGREGATE = "aggregate";

    /// In such a formula, an operand that is volatile, and so cannot be evaluated once more.
    String UNKNOWN = "?";

    /// In such a formula, the earlier value of the column itself.
    String OLD = "[]";

    /// In such a formula, another column of the row.
    static String input(String column) {
        return "[" + column + "]";
    }

    /// The writes of the running statement.
    StatementWrites writes();

    /// Those of the routine whose schema statement is running.
    VariableValues variables();

    DeferredChecks deferredChecks();

    /// Whether `session_replication_role` switches off foreign keys and ordinary triggers.
    boolean isReplica();

    /// The number of writes from which on a statement stages them; 0 for never.
    int stagingRows();

    /// The size beyond which a row stores its large values in chunks.
    int chunkThresholdBytes();

    CommandProgress progress();

    /// From this number of rows on, other nodes build the indexes of a table.
    int distributedBuildRows();

    BuildNodes buildNodes();

    /// The names of the replication slots of this database that can still be read.
    List<String> slotNames();

    /// A read-only transaction beside the session's own, which the caller rolls back.
    SqlTransaction transactionAt(HybridTime snapshot);

    /// Ends early by throwing if the statement is cancelled.
    void sleep(long millis);

    SessionStatistics statistics();

    /// The table, which belongs to the catalog of [#names], with its expressions bound.
    WritableTable writable(TableDefinition table);

    /// Tells the open cursors and a running batch that the statement writes this row.
    void rowChanged(StoredTable table, RowChange change);

    /// Whether the transaction is tentative, or the replay of one.
    boolean isTraced();

    /// For such a transaction: SET gives the columns at the positions `computed` numbers that it
    /// has computed from rows, and those at `plain` other values. A replay may correct them in
    /// `after`.
    ///
    /// @param computed has each number's formula: its operators, its branches of CASE, and the
    ///   values of its other operands
    /// @param givesWholeRow whether SET has a constant or parameter for each column that is neither
    ///   generated nor in the primary key
    void assignValues(
            StoredTable table,
            @Nullable Object[] before,
            @Nullable Object[] after,
            List<Integer> plain,
            Map<Integer, String> computed,
            boolean givesWholeRow);

    /// For such a transaction: BEFORE triggers have made an update's new row from `given`. A replay
    /// may correct it.
    void triggersFired(StoredTable table, RowChange update, @Nullable Object[] given);

    /// A key for a row of a table without primary key.
    Bytes newRowId();

    /// For a new row of a table without a primary key.
    default Bytes newRowId(TableDefinition table) {
        return RowIds.placed(
                newRowId(),
                table.traits().rowIdBuckets(),
                transaction().database().store().isKnownToAllow(Feature.KEYS_AS_ROW_IDS));
    }

    /// The `xmin` of the rows that the transaction writes; null until the cluster can store it.
    @Nullable Long rowVersion(TableDefinition table);

    /// Fails unless the user may draw from the sequence in a default of the table.
    void requireDrawing(TableDefinition table, int sequenceOid);

    /// Runs the action of a foreign key, whose user has not named the table.
    void runAsOwnerOf(TableDefinition table, Runnable action);

    /// Runs the table's expressions as its owner, restricted as in an index build.
    void maintain(TableDefinition table, Runnable work);

    /// Fails during a refresh or an index build, which the action would outlast.
    void requireUnrestricted(String action);

    /// For a schema statement that changes only temporary objects, and so needs no lock.
    SchemaChange changeTemporaryObjects();

    LargeObjects largeObjects();

    /// For the default of a column.
    long nextValue(int sequenceOid);

    @Override
    default Bytes wholeKeyIn(
            CatalogNamespace itsNames,
            TableDefinition table,
            String index,
            @Nullable Object[] row) {
        return new RowRules(
                        itsNames.catalog().equals(names().catalog())
                                ? writable(table)
                                : new WritableTable(itsNames, table),
                        this)
                .wholeKeyIn(index, row);
    }

    /// Every write of rows tells it; `added` is negative for deletions.
    default void rowsWritten(TableDefinition table, int changed, int added) {
        statistics().rowsChanged(table, changed, added);
        if (changed > added)
            transaction().publishedWrites().add(table, PublishedWrites.Kind.UPDATE_OR_DELETION);
    }

    /// Every insert tells it.
    default void rowsInserted(TableDefinition table) {
        transaction().publishedWrites().addInsert(table);
    }

    /// Whether the database has a replication slot.
    default boolean hasSlots(String database) {
        return false;
    }

    /// Drops the replication slots of a database that is about to be dropped, or fails if one is in
    /// use.
    default void dropSlotsOf(String database) {}
}
