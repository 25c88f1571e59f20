package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Cursor;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.LockAsFetched;
import io.capstan.sql.execution.LockRows;
import io.capstan.sql.execution.OneTimeFilter;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.PostponedLocks;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table rows behind the unread rows of a query with FOR UPDATE or FOR SHARE.
///
/// Such a query promises the newest version of each row. Other transactions cannot change a locked
/// row, but its own can, between two fetches. The result then leaves the row out, as in PostgreSQL:
///
/// ```sql
/// DECLARE c CURSOR FOR SELECT id FROM jobs FOR UPDATE;  -- finds 1, 2 and 3
/// DELETE FROM jobs WHERE id = 2;
/// FETCH ALL c;                                          -- 1 and 3
/// ```
final class LockedRows {
    /// For a result without locks.
    static final LockedRows NONE = new LockedRows(List.of());

    private static final long UNCHANGED = Long.MAX_VALUE;

    private record RowId(int tableOid, Bytes key) {}

    private final List<TableColumns> tables;

    /// For each unread row of the result, one id for each of the tables.
    private final Deque<List<RowId>> unread = new ArrayDeque<>();

    /// For each locked row, the last savepoint before its first change.
    private final Map<RowId, Long> changedAfter = new LinkedHashMap<>();

    private long demand;

    private LockedRows(List<TableColumns> tables) {
        this.tables = tables;
    }

    static LockedRows of(QueryPlan plan) {
        List<KeyLookup> locks =
                locksOf(plan.subplan().root()).stream()
                        .filter(lock -> lock.table().table() instanceof StoredTable)
                        .toList();
        return locks.isEmpty()
                ? NONE
                : new LockedRows(locks.stream().map(KeyLookup::table).toList());
    }

    /// The locks of the outermost query, whose rows are still in their slots at the root.
    private static List<KeyLookup> locksOf(Operator operator) {
        return switch (operator) {
            case Compute compute -> locksOf(compute.input());
            case Limit limit -> locksOf(limit.input());
            case OneTimeFilter filter -> locksOf(filter.input());
            case LockRows rows -> rows.locks();
            case KeyLookup lookup when lookup.lock() != null -> List.of(lookup);
            default -> List.of();
        };
    }

    /// Whether the query locks the rows that it finds, and not just one key that it names.
    static boolean areSeveral(QueryPlan plan) {
        return locksOf(plan.subplan().root()).stream()
                .anyMatch(lock -> lock.conditions().isEmpty());
    }

    /// A result that locks each row when it is read; empty if the plan does not allow that. The
    /// `firstRows` are locked now, while the statement can still start again.
    Optional<StatementResult> lockAsFetched(
            QueryPlan plan, Execution execution, OpenStatement statement, int firstRows) {
        if (tables.isEmpty()) return Optional.empty();
        demand = firstRows;
        var candidates = new Candidates(execution, statement.transaction());
        Operator lazy = postponeLocks(plan, execution, candidates).orElse(null);
        if (lazy == null) return Optional.empty();
        statement.beforeRows();
        Cursor rows = lazy.open(execution, 1);
        RowCursor values =
                () -> {
                    if (!statement.continueQuery(rows::next)) return null;
                    demand--;
                    return Expressions.evaluate(plan.subplan().outputs(), execution);
                };
        StatementResult result =
                StatementResult.lockingAsFetched(values, this, candidates.bytes, firstRows);
        candidates.isInStatement = false;
        return Optional.of(result);
    }

    /// An error may come from a row or subquery that the query does not need.
    private static Optional<Operator> postponeLocks(
            QueryPlan plan, Execution execution, Candidates candidates) {
        try {
            return new PostponedLocks(execution, candidates).in(plan.subplan());
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED
                    || error.state() == SqlState.LOCK_NOT_AVAILABLE) throw error;
            return Optional.empty();
        }
    }

    /// The reader takes this many further rows, so they can be locked together.
    void expect(long rows) {
        if (!tables.isEmpty()) demand = rows;
    }

    private final class Candidates implements LockAsFetched.Candidates {
        private final Execution execution;
        private final SqlTransaction transaction;
        private final Map<Integer, Predicate<Bytes>> movesByTable = new TreeMap<>();
        private boolean isInStatement = true;
        private long bytes;

        Candidates(Execution execution, SqlTransaction transaction) {
            this.execution = execution;
            this.transaction = transaction;
        }

        @Override
        public long demand() {
            return Math.max(1, demand);
        }

        @Override
        public boolean mayReadAhead() {
            return transaction.canRestartStatement();
        }

        @Override
        public void found() {
            for (TableColumns table : tables)
                changedAfter.put(currentRow(table, execution), UNCHANGED);
        }

        @Override
        public void allFound(long rowBytes) {
            bytes = rowBytes;
            Map<Integer, List<Bytes>> keys = new TreeMap<>();
            for (RowId id : changedAfter.keySet())
                keys.computeIfAbsent(id.tableOid(), _ -> new ArrayList<>()).add(id.key());
            for (TableDefinition table : definitions()) {
                List<Bytes> its = keys.get(table.oid());
                if (its == null) continue;
                transaction.protection().dependOnLocks(table);
                movesByTable.put(table.oid(), transaction.rowLocks().watchMoves(table, its));
            }
        }

        @Override
        public boolean isChangedByOwnTransaction() {
            return tables.stream()
                    .anyMatch(table ->
                            changedAfter.getOrDefault(currentRow(table, execution), UNCHANGED)
                                    != UNCHANGED);
        }

        @Override
        public void requireNotMoved() {
            for (TableColumns table : tables) {
                RowId id = currentRow(table, execution);
                if (!Objects.requireNonNull(movesByTable.get(id.tableOid())).test(id.key()))
                    continue;
                if (isInStatement) execution.context().rowVanished();
                throw StatementRestart.refusal();
            }
        }
    }

    /// The same rows. It notes where each of them comes from.
    RowCursor track(RowCursor rows, Execution execution) {
        if (tables.isEmpty()) return rows;
        return () -> {
            @Nullable Object[] row = rows.next();
            if (row == null) return null;
            List<RowId> ids = new ArrayList<>(tables.size());
            for (TableColumns table : tables) ids.add(currentRow(table, execution));
            for (RowId id : ids) changedAfter.put(id, UNCHANGED);
            unread.add(ids);
            return row;
        };
    }

    void rowChanged(StoredTable table, @Nullable Object[] row, long savepoint) {
        if (changedAfter.isEmpty()) return;
        changedAfter.computeIfPresent(
                new RowId(table.oid(), table.keyOf(row)), (_, first) -> Math.min(first, savepoint));
    }

    /// The keys of the rows are only good for the storage that they were read from.
    void requireInPlace(SqlCatalog changed, String command) {
        for (TableDefinition read : definitions()) {
            if (read.storage().isKeyValueTable()
                    || (changed.entry(read.oid()).orElse(null) instanceof TableDefinition now
                            && now.storage().id() == read.storage().id())) continue;
            throw SqlErrors.of(
                            SqlState.OBJECT_IN_USE,
                            "cannot %s \"%s\" because it is being used by active queries in this"
                                    + " session",
                            command.replace("TRUNCATE TABLE", "TRUNCATE"),
                            read.name())
                    .withHint("Close the cursor that locks its rows first.");
        }
    }

    private List<TableDefinition> definitions() {
        return tables.stream()
                .map(use -> (StoredTable) use.table())
                .flatMap(table ->
                        table.hasDescendants()
                                ? table.tree().withRows().stream()
                                : Stream.of(table.definition()))
                .toList();
    }

    void rollbackTo(long savepoint) {
        if (changedAfter.isEmpty()) return;
        changedAfter.replaceAll((_, first) -> first >= savepoint ? UNCHANGED : first);
    }

    /// Moves on to the result's next row, and tells whether that is out of date.
    boolean nextIsChanged() {
        if (unread.isEmpty()) return false;
        return unread.removeFirst().stream()
                .anyMatch(id -> changedAfter.getOrDefault(id, UNCHANGED) != UNCHANGED);
    }

    private static RowId currentRow(TableColumns use, Execution execution) {
        var table = (StoredTable) use.table();
        @Nullable Object[] row = new Object[table.columns().size()];
        for (Index.Part part : table.primaryIndex().orElseThrow().parts())
            row[part.column()] = execution.get(use.slots().get(part.column()));
        return table.hasDescendants()
                ? new RowId(table.tree().memberOf(row).oid(), table.tree().keyOf(row))
                : new RowId(table.oid(), table.keyOf(row));
    }
}
