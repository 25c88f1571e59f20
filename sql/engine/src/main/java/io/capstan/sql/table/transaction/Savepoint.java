package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.SqlCatalog;
import org.jspecify.annotations.Nullable;

/// A state to which a [SqlTransaction] can return.
public final class Savepoint {
    final UncommittedWrites.Mark writes;
    final int dependencies;
    final int readTables;
    final boolean hadTableLocks;
    final SqlCatalog base;
    final @Nullable SqlCatalog edited;

    /// Only a savepoint of the user has this mark.
    long rowLocks;

    Savepoint(SqlTransaction transaction) {
        writes = transaction.pending.mark();
        dependencies = transaction.checks.written().size();
        readTables = transaction.readTables.count();
        base = transaction.schema().committed();
        edited = transaction.schema().edited();
        hadTableLocks = !transaction.tableLocks.isEmpty();
    }
}
