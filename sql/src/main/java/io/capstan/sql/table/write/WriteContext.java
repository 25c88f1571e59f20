package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.TableContext;

/// What changing a table needs of the session.
public interface WriteContext extends TableContext {
    /// The writes of the running statement.
    StatementWrites writes();

    DeferredChecks deferredChecks();

    /// The table, which belongs to the catalog of [#names], with its expressions bound.
    WritableTable writable(TableDefinition table);

    /// A key for a row of a table without primary key.
    Bytes newRowId();
}
