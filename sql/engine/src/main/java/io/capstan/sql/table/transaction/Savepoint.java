package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.SqlCatalog;
import org.jspecify.annotations.Nullable;

/// A state to which a [SqlTransaction] can return. All else is in its [UndoLog].
public final class Savepoint {
    final long mark;
    final int writes;
    final @Nullable HeldWrite held;
    final TemporaryObjects.Savepoint temporary;

    /// A further pass on the event loop keeps these tables, whose versions it has verified.
    final int writtenTables;

    final int readTables;
    final SqlCatalog base;
    final @Nullable SqlCatalog edited;

    /// Only a savepoint of the user has this mark.
    long rowLocks;

    Savepoint(SqlTransaction transaction) {
        mark = transaction.undo.newMark();
        writes = transaction.store().savepoint();
        held = transaction.quorumWrites().held;
        temporary = transaction.database().temporary().savepoint();
        writtenTables = transaction.checks.written().size();
        readTables = transaction.readTables.count();
        base = transaction.schema().committed();
        edited = transaction.schema().edited();
    }
}
