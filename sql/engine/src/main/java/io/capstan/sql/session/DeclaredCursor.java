package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.binder.CursorQuery;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.CursorOptions;
import io.capstan.sql.syntax.FetchDirection;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.system.SystemSession;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A cursor with a name, and its position: 0 before the first row, else the number of a row, or one
/// more than the last. Its query runs once; a cursor that turns back gets the [PassedRows].
final class DeclaredCursor {
    private final SystemSession.Cursor description;
    private final List<ResultColumn> columns;
    private final StatementResult rows;
    private final @Nullable CursorQuery query;
    private final @Nullable PassedRows passed;
    private final boolean locksRows;
    private @Nullable Object @Nullable [] current;

    /// For each table of the query; computed when they are first needed for the current row.
    private final List<CurrentRowKey> currentKeys = new ArrayList<>();

    private long position;
    private long readCount;
    private boolean hasReadAll;
    private boolean outlastedTransaction;

    /// Its transaction has freed a key that is not the current row's: ever, and before the last
    /// FETCH.
    private boolean hasFreedKey;

    private boolean mayHaveFetchedFreedKey;
    private boolean hasMovedRow;

    /// @param query the one that gives the rows, if WHERE CURRENT OF may use the cursor
    DeclaredCursor(
            Command.DeclareCursor declare,
            List<ResultColumn> columns,
            StatementResult rows,
            @Nullable CursorQuery query,
            SessionContext context) {
        this.columns = columns;
        this.rows = rows;
        this.query = query;
        CursorOptions options = declare.options();
        locksRows = !declare.query().locking().isEmpty();
        passed =
                switch (options.scroll()) {
                    case SCROLL -> new PassedRows(context, true);
                    case NO_SCROLL -> null;
                    case UNSPECIFIED ->
                            locksRows || isOneComputedRow(declare.query())
                                    ? null
                                    : new PassedRows(context, false);
                };
        description =
                new SystemSession.Cursor(
                        declare.name(),
                        declare.text(),
                        options.held(),
                        options.binary(),
                        passed != null,
                        context.deadline().startMicros());
    }

    private static boolean isOneComputedRow(Query query) {
        return query.body() instanceof Query.Select select && select.from().isEmpty();
    }

    SystemSession.Cursor description() {
        return description;
    }

    List<ResultColumn> columns() {
        return columns;
    }

    long bufferedBytes() {
        return rows.bufferedBytes() + (current == null ? 0 : StatementResult.sizeBytes(current));
    }

    /// The rows of FETCH. The cursor moves while they are read.
    RowCursor fetch(FetchDirection direction, long count) {
        return switch (direction) {
            case FORWARD -> count == 0 ? rowAt(position) : steps(count);
            case RELATIVE -> rowAt(Math.max(0, position + count));
            case ABSOLUTE -> count >= 0 ? rowAt(count) : rowFromEnd(count);
        };
    }

    /// Returns the number of rows that [#fetch] would give.
    long move(FetchDirection direction, long count) {
        if (count == 0 && direction != FetchDirection.ABSOLUTE) return current == null ? 0 : 1;
        if (count == -Long.MAX_VALUE && position == 0) return 0;
        RowCursor skipped = fetch(direction, count);
        long moved = 0;
        while (skipped.next() != null) moved++;
        return moved;
    }

    private RowCursor steps(long count) {
        if (count < 0) requireScroll();
        return new RowCursor() {
            private long left = Math.abs(count);

            @Override
            public @Nullable Object @Nullable [] next() {
                rows.lockedRows().expect(left);
                if (left-- <= 0) return null;
                moveTo(Math.max(0, position + Long.signum(count)));
                return visibleRow();
            }
        };
    }

    private RowCursor rowFromEnd(long negativeNumber) {
        requireScroll();
        moveTo(Long.MAX_VALUE);
        return rowAt(Math.max(0, position + negativeNumber));
    }

    private RowCursor rowAt(long number) {
        if (number < position || (number == position && current != null)) requireScroll();
        moveTo(number);
        var row = new ArrayDeque<@Nullable Object[]>();
        @Nullable Object[] visible = visibleRow();
        if (visible != null) row.add(visible);
        return row::poll;
    }

    private void moveTo(long target) {
        if (target == position) return;
        mayHaveFetchedFreedKey = hasFreedKey;

        if (target <= readCount) {
            currentKeys.clear();
            current = target == 0 ? null : requireScroll().row(target);
            position = target;
            return;
        }
        while (readCount < target && !hasReadAll) readRow();
        if (readCount < target) current = null;
        position = Math.min(target, readCount + 1);
    }

    private void readRow() {
        @Nullable Object[] row = rows.next();
        currentKeys.clear();
        current = row;
        hasReadAll = row == null;
        if (row == null) return;
        position = ++readCount;
        if (passed != null) passed.add(row);
    }

    private @Nullable Object @Nullable [] visibleRow() {
        return current == null || current.length == columns.size()
                ? current
                : Arrays.copyOf(current, columns.size());
    }

    private PassedRows requireScroll() {
        if (passed != null && passed.isComplete()) return passed;
        throw new SqlException(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
                .withHint("Declare it with SCROLL option to enable backward scan.");
    }

    void transactionEnded() {
        outlastedTransaction = true;
    }

    /// See [CursorPositions].
    List<@Nullable Object> currentKey(BaseTable table) {
        if (outlastedTransaction) throw invalidState("is held from a previous transaction");
        List<Integer> oids =
                query == null ? List.of() : query.tables().stream().map(BaseTable::oid).toList();
        int index = oids.indexOf(table.oid());
        String ofTable = " table \"" + table.name() + '"';
        if (query == null || index < 0)
            throw invalidState(
                    locksRows
                            ? "does not have a FOR UPDATE/SHARE reference to" + ofTable
                            : "is not a simply updatable scan of" + ofTable);
        if (index != oids.lastIndexOf(table.oid()))
            throw invalidState("has multiple FOR UPDATE/SHARE references to" + ofTable);
        if (current == null) throw invalidState("is not positioned on a row");
        if (!keyTypes(table).equals(keyTypes(query.tables().get(index))))
            throw invalidState("was declared for another primary key of" + ofTable);
        return currentKeys().get(index).key();
    }

    private List<CurrentRowKey> currentKeys() {
        if (currentKeys.isEmpty() && query != null && current != null && !outlastedTransaction)
            for (BaseTable table : query.tables())
                currentKeys.add(new CurrentRowKey(table, query.key(current, currentKeys.size())));
        return currentKeys;
    }

    void requireFetchedRow(@Nullable Object version, boolean isOwnWrite) {
        if (query == null
                || !query.hasVersion()
                || current == null
                || Objects.equals(version, current[current.length - 1])) return;
        if (isOwnWrite && !mayHaveFetchedFreedKey) return;
        throw changed(isOwnWrite);
    }

    private SqlException changed(boolean byOwnTransaction) {
        return SqlErrors.of(
                        byOwnTransaction
                                ? SqlState.FEATURE_NOT_SUPPORTED
                                : SqlState.SERIALIZATION_FAILURE,
                        "the row of cursor \"%s\" has changed, and its primary key may no longer find it",
                        description.name())
                .withHint("Declare the cursor FOR UPDATE.");
    }

    /// WHERE CURRENT OF has changed nothing. PostgreSQL would have followed the row to a new key.
    void requireRowNotMoved(SessionContext context) {
        if (query == null
                || !query.hasVersion()
                || currentKeys().isEmpty()
                || !(query.tables().getFirst() instanceof StoredTable table)) return;
        Object[] key = currentKeys().getFirst().key().stream().filter(Objects::nonNull).toArray();
        if (key.length == 0
                || (mayHaveFetchedFreedKey && !hasMovedRow)
                || !table.reader(context).keysCanChange()
                || table.reader(context).lock(List.<Object[]>of(key), RowLock.FOR_WRITE).getFirst()
                        != null) return;
        if (hasMovedRow
                || table.hasDescendants()
                || context.transaction()
                        .rowLocks()
                        .mayEverHaveMoved(table.definition(), table.format().key(key)))
            throw changed(hasMovedRow);
    }

    void rowChanged(StoredTable table, RowChange change, long savepoint) {
        @Nullable Object[] after = change.after();
        if (query != null
                && query.hasVersion()
                && !hasMovedRow
                && (query.tables().getFirst().hasDescendants()
                        || query.tables().getFirst().oid() == table.oid()))
            hasMovedRow =
                    change.movedAs() != null
                            || (after != null
                                    && !table.keyOf(after)
                                            .equals(
                                                    table.keyOf(
                                                            Objects.requireNonNull(
                                                                    change.before()))));
        if (query != null && query.hasVersion() && !hasFreedKey && !outlastedTransaction)
            hasFreedKey =
                    (current == null
                                    ? new CurrentRowKey(query.tables().getFirst(), List.of())
                                    : currentKeys().getFirst())
                            .freesOtherKey(table, change);
        for (CurrentRowKey key : currentKeys()) key.rowChanged(table, change, savepoint);
    }

    void rollbackTo(long savepoint) {
        currentKeys.forEach(key -> key.rollbackTo(savepoint));
    }

    private static List<SqlType> keyTypes(BaseTable table) {
        return table.primaryIndex().orElseThrow().parts().stream()
                .map(part -> table.columns().get(part.column()).type())
                .toList();
    }

    private SqlException invalidState(String problem) {
        return SqlErrors.of(
                SqlState.INVALID_CURSOR_STATE, "cursor \"%s\" %s", description.name(), problem);
    }

    void close() {
        rows.close();
        if (passed != null) passed.close();
    }
}
