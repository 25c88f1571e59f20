package io.capstan.sql.table;

import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.table.transaction.Sequences;
import io.capstan.sql.table.transaction.SqlTransaction;

/// What reading a stored table needs of the session. Every [StatementContext] that reaches this
/// package is one.
public interface TableContext extends StatementContext {
    SqlTransaction transaction();

    Sequences sequences();

    /// The names of the transaction's present catalog.
    CatalogNamespace names();
}
