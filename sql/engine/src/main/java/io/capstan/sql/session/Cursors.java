package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.system.SystemSession;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.UndoLog;
import io.capstan.sql.table.write.RowChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The results of a transaction that have unread rows: suspended portals and declared cursors.
///
/// Only the latest statement still reads from the store. Before the next one takes a new snapshot
/// or writes, the rest of that result is computed, and kept in memory or a temporary file.
///
/// A rollback ends the results that were opened after its savepoint, because their rows may have
/// been undone. Each result has the last [mark][UndoLog#newMark] before it.
final class Cursors {
    /// With more open cursors, DECLARE fails with 54000.
    private static final int MAX_DECLARED = 1000;

    private record Declared(DeclaredCursor cursor, long savepoint) {}

    private record Detached(StatementResult rows, long savepoint) {}

    private final Map<String, Declared> declared = new LinkedHashMap<>();
    private final List<Detached> detached = new ArrayList<>();

    /// The results whose functions have written for rows that were computed ahead.
    private final List<Detached> withEarlyWrites = new ArrayList<>();

    private final UndoLog undo;

    /// That of the running statement's WHERE CURRENT OF.
    private @Nullable DeclaredCursor positioned;

    private long routineWrites;
    private @Nullable StatementResult running;

    private long transactionStart;

    Cursors(UndoLog undo) {
        this.undo = undo;
    }

    void setRunning(@Nullable StatementResult result) {
        running = result;
    }

    /// Hides the running result from the statements of a routine that it calls.
    @Nullable StatementResult suspendRunning() {
        StatementResult suspended = running;
        running = null;
        return suspended;
    }

    /// Whether the next statement must first compute the rest of the last one.
    boolean isComputing() {
        return running != null && running.isComputing();
    }

    /// All detached results together stay within the limit.
    void detachRunning(long limitBytes) {
        StatementResult result = running;
        if (result == null) return;
        running = null;
        detached.removeIf(earlier -> !earlier.rows().hasUnreadRows());
        if (!result.hasUnreadRows()) return;
        long freeBytes = limitBytes;
        for (Detached earlier : detached) freeBytes -= earlier.rows().bufferedBytes();
        long savepoint = undo.lastMark();
        detached.add(new Detached(result, savepoint));
        long writesBefore = routineWrites;
        try {
            result.holdAll(freeBytes);
        } catch (SqlException error) {
            // The client may never ask for these rows, so the next statement must not fail.
            result.failRest(() -> error);
        } catch (KvException failure) {
            result.failRest(() -> failure);
            throw failure;
        }
        if (routineWrites != writesBefore) noteEarlyWrites(result, savepoint);
    }

    long routineWrites() {
        return routineWrites;
    }

    void noteEarlyWrites(StatementResult result) {
        noteEarlyWrites(result, undo.lastMark());
    }

    private void noteEarlyWrites(StatementResult result, long savepoint) {
        withEarlyWrites.removeIf(earlier -> earlier.rows().wasReadCompletely());
        withEarlyWrites.add(new Detached(result, savepoint));
    }

    List<@Nullable Object> currentKey(String name, BaseTable table) {
        positioned = find(name);
        return positioned.currentKey(table);
    }

    void statementChanged(long rows, SessionContext context) {
        DeclaredCursor cursor = positioned;
        positioned = null;
        if (cursor != null && rows == 0) cursor.requireRowNotMoved(context);
    }

    void noteRoutineWrite() {
        routineWrites++;
    }

    /// PostgreSQL would not have computed the rows that nobody has fetched.
    void requireNoSurplusWrites() {
        for (Detached result : withEarlyWrites)
            if (!result.rows().wasReadCompletely())
                throw SqlException.unsupported(
                                "fetching only some rows of a cursor whose functions write")
                        .withHint(
                                "Give its query a LIMIT, or call the function for each fetched row.");
    }

    /// The size of the computed rows that wait in declared cursors.
    long declaredBytes() {
        if (declared.isEmpty()) return 0;
        long bytes = 0;
        for (Declared open : declared.values()) bytes += open.cursor().bufferedBytes();
        return bytes;
    }

    void abandonRunning() {
        if (running != null) running.failRest(Cursors::ended);
        running = null;
    }

    /// The transaction updates or deletes this row.
    void rowChanged(StoredTable table, RowChange change) {
        if (declared.isEmpty() && detached.isEmpty()) return;
        @Nullable Object[] row = Objects.requireNonNull(change.before());
        for (Declared open : declared.values())
            open.cursor().rowChanged(table, change, undo.lastMark());
        for (Detached result : detached)
            result.rows().lockedRows().rowChanged(table, row, undo.lastMark());
    }

    /// Fails a schema change that has removed or rewritten the unread rows of a locking cursor.
    void requireRowsInPlace(SqlCatalog changed, String command) {
        for (Detached result : detached)
            if (result.rows().hasUnreadRows())
                result.rows().lockedRows().requireInPlace(changed, command);
    }

    void rollbackTo(long savepoint) {

        positioned = null;
        withEarlyWrites.removeIf(result -> result.savepoint() >= savepoint);
        if (running != null) running.discardRest(Cursors::ended);
        running = null;
        while (!detached.isEmpty() && detached.getLast().savepoint() >= savepoint)
            detached.removeLast().rows().discardRest(Cursors::ended);
        detached.forEach(result -> result.rows().lockedRows().rollbackTo(savepoint));
        closeIf(cursor -> cursor.savepoint() >= savepoint);
        for (Declared open : declared.values()) open.cursor().rollbackTo(savepoint);
    }

    /// Only a cursor WITH HOLD outlasts the commit of its transaction.
    void endTransaction(boolean committed) {
        if (!committed) rollbackTo(transactionStart);
        abandonRunning();
        closeIf(open -> !open.cursor().description().held());
        for (Declared open : declared.values()) open.cursor().transactionEnded();
        detached.clear();
        withEarlyWrites.clear();
        transactionStart = undo.newMark();
    }

    /// Computes all rows of a cursor WITH HOLD. All cursors together stay within the limit.
    void hold(StatementResult rows, long limitBytes) {
        try {
            rows.holdAll(limitBytes - declaredBytes());
        } catch (RuntimeException failure) {
            rows.close();
            throw failure;
        }
    }

    void requireRoomFor(String name) {
        if (declared.containsKey(name))
            throw SqlErrors.of(SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already exists", name);
        if (declared.size() == MAX_DECLARED)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can have at most %s cursors",
                    MAX_DECLARED);
    }

    void declare(DeclaredCursor cursor) {
        declared.put(cursor.description().name(), new Declared(cursor, undo.lastMark()));
    }

    boolean isDeclared(String name) {
        return declared.containsKey(name);
    }

    List<SystemSession.Cursor> declared() {
        return declared.values().stream().map(open -> open.cursor().description()).toList();
    }

    List<ResultColumn> columns(String name) {
        return find(name).columns();
    }

    StatementResult fetch(Command.Fetch fetch) {
        DeclaredCursor cursor = find(fetch.cursor());
        return fetch.move()
                ? StatementResult.of("MOVE " + cursor.move(fetch.direction(), fetch.count()))
                : StatementResult.counting("FETCH", cursor.fetch(fetch.direction(), fetch.count()));
    }

    /// Closes one cursor, or all if `name` is null.
    void close(@Nullable String name) {
        if (name == null) {
            closeIf(_ -> true);
            return;
        }
        find(name).close();
        declared.remove(name);
    }

    private void closeIf(Predicate<Declared> ends) {
        if (declared.isEmpty()) return;
        declared.values().stream()
                .filter(ends)
                .toList()
                .forEach(open -> close(open.cursor().description().name()));
    }

    private static SqlException ended() {
        return new SqlException(
                SqlState.INVALID_CURSOR_NAME,
                "the cursor has ended with its transaction or savepoint");
    }

    DeclaredCursor find(String name) {
        Declared cursor = declared.get(name);
        if (cursor == null)
            throw SqlErrors.of(SqlState.INVALID_CURSOR_NAME, "cursor \"%s\" does not exist", name);
        return cursor.cursor();
    }
}
