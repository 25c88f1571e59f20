package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Command;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The results of a transaction that have unread rows: suspended portals and declared cursors.
///
/// Only the latest statement still reads from the store. Before the next one takes a new snapshot
/// or writes, the rest of that result is computed and kept in memory.
final class Cursors {
    /// With more open cursors, DECLARE fails with 54000.
    private static final int MAX_DECLARED = 1000;

    private record Declared(List<ResultColumn> columns, StatementResult rows, boolean held) {}

    private final Map<String, Declared> declared = new LinkedHashMap<>();
    private final List<StatementResult> detached = new ArrayList<>();
    private final Set<String> declaredInTransaction = new TreeSet<>();
    private @Nullable StatementResult running;

    void setRunning(StatementResult result) {
        running = result;
    }

    /// All detached results together stay within the limit.
    void detachRunning(long limitBytes) {
        StatementResult result = running;
        if (result == null) return;
        running = null;
        detached.removeIf(earlier -> earlier.bufferedBytes() == 0);
        long freeBytes = limitBytes;
        for (StatementResult earlier : detached) freeBytes -= earlier.bufferedBytes();
        detached.add(result);
        try {
            result.bufferAll(freeBytes);
        } catch (SqlException error) {
            // The client may never ask for these rows, so the next statement must not fail.
            result.failRest(() -> error);
        } catch (KvException failure) {
            result.failRest(() -> failure);
            throw failure;
        }
    }

    void abandonRunning() {
        if (running != null)
            running.failRest(() ->
                    new SqlException(
                            SqlState.INVALID_CURSOR_NAME,
                            "the cursor has ended with its transaction or savepoint"));
        running = null;
    }

    /// Only a cursor WITH HOLD outlasts the commit of its transaction.
    void endTransaction(boolean committed) {
        abandonRunning();
        for (String name : declaredInTransaction)
            if (!committed || !find(name).held()) declared.remove(name);
        declaredInTransaction.clear();
        detached.clear();
    }

    /// Computes all rows of a cursor WITH HOLD. All cursors together stay within the limit.
    void hold(StatementResult rows, long limitBytes) {
        rows.bufferAll(
                limitBytes
                        - declared.values().stream()
                                .mapToLong(cursor -> cursor.rows().bufferedBytes())
                                .sum());
    }

    void declare(String name, List<ResultColumn> columns, StatementResult rows, boolean held) {
        if (declared.containsKey(name))
            throw SqlErrors.of(SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already exists", name);
        if (declared.size() == MAX_DECLARED)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can have at most %s cursors",
                    MAX_DECLARED);
        declared.put(name, new Declared(columns, rows, held));
        declaredInTransaction.add(name);
    }

    List<ResultColumn> columns(String name) {
        return find(name).columns();
    }

    StatementResult fetch(Command.Fetch fetch) {
        StatementResult rows = find(fetch.cursor()).rows();
        RowCursor limited =
                new RowCursor() {
                    private long left = fetch.count();

                    @Override
                    public @Nullable Object @Nullable [] next() {
                        return left-- > 0 ? rows.next() : null;
                    }
                };
        StatementResult result = StatementResult.counting(fetch.move() ? "MOVE" : "FETCH", limited);
        if (fetch.move()) result.skipAll();
        return result;
    }

    /// Closes one cursor, or all if `name` is null.
    void close(@Nullable String name) {
        for (String closed : name == null ? List.copyOf(declared.keySet()) : List.of(name)) {
            find(closed).rows().close();
            declared.remove(closed);
            declaredInTransaction.remove(closed);
        }
    }

    private Declared find(String name) {
        Declared cursor = declared.get(name);
        if (cursor == null)
            throw SqlErrors.of(SqlState.INVALID_CURSOR_NAME, "cursor \"%s\" does not exist", name);
        return cursor;
    }
}
