package io.capstan.sql.replication;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.Set;
import java.util.function.Supplier;

/// What a stream needs of the session that reads it.
public interface StreamSession {
    FunctionContext functions();

    /// For work that may look into the present catalog, such as printing a `regclass`.
    <T> T inStatement(Supplier<T> work);

    /// Throws unless the user may now read all rows of this table of a `past` catalog, by which a
    /// change of this time is sent. Returns the numbers of the columns that only the past has, and
    /// that the user must not see.
    ///
    /// `committed` is `past`, or the catalog before its transaction if only that has seen it.
    Set<Integer> requireRights(
            TableDefinition table, SqlCatalog past, SqlCatalog committed, HybridTime time);

    /// The publication did not exist at the time of the next changes.
    void lacksPublication(String name, long position);

    /// Called several times a second during long work. Throws to end the stream.
    void check();
}
