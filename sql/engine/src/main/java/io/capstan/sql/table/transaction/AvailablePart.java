package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.TableDefinition;

/// A transaction's part in available tables. Their rows wait at the node, and take effect together
/// with the store's commit.
public interface AvailablePart {
    /// The table as the running statement reads and writes it.
    RowStore rows(TableDefinition table);

    /// New storage that a schema change fills, and that nobody else can see yet.
    WriteTarget unpublished(TableDefinition table);

    boolean holdsRows();

    long heapBytes();

    void beginNestedStatement();

    void endStatement();

    /// Commits its rows, and runs the store's commit at the right moment.
    void commit(Runnable commitStore);

    void rollback();
}
