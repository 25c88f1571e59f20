package io.capstan.sql.plpgsql;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The open cursor of a FOR loop. A COMMIT or ROLLBACK in the body closes it, so its unread rows
/// are fetched just before.
final class LoopCursor implements AutoCloseable {
    private final CursorVariable cursor;
    private final Activation call;
    private final MemoryBudget memory;
    private final RowList kept;
    private final Runnable stopWatching;

    /// Null while the cursor is open.
    private @Nullable SqlType keptType;

    private int next;

    LoopCursor(CursorVariable cursor, Activation call) {
        this.cursor = cursor;
        this.call = call;
        memory = call.session().memory().newShare();
        kept = new RowList(memory);
        stopWatching = call.session().beforeTransactionEnds(this::keepRest);
    }

    private void keepRest() {
        if (keptType == null) keptType = cursor.fetchAll(call, kept);
    }

    boolean fetch(Destination destination) {
        if (keptType == null) return cursor.fetch(call, "FETCH NEXT", destination) > 0;
        if (next == kept.size()) return false;
        destination.assign(call, kept.get(next++), keptType);
        return true;
    }

    void closeCursor() {
        if (keptType == null) cursor.close(call);
    }

    @Override
    public void close() {
        stopWatching.run();
        memory.releaseAll();
    }
}
