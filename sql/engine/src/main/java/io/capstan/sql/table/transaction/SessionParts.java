package io.capstan.sql.table.transaction;

import java.util.function.Function;

/// What all transactions of a session share.
///
/// @param available creates a transaction's part in available tables, at their first use
public record SessionParts(
        Database database,
        TableLocks tableLocks,
        UndoLog undo,
        Function<SqlTransaction, AvailablePart> available) {
    /// For a transaction beside the session's own, whose rollback must undo nothing of that.
    SessionParts withOwnUndoLog() {
        return new SessionParts(database, tableLocks, new UndoLog(), available);
    }
}
