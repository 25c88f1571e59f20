package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.syntax.Query;
import java.util.List;
import java.util.function.Function;

/// What a name from WITH means at some place of the statement.
sealed interface CommonTable {
    String name();

    /// Rows that can be read.
    ///
    /// @param scan makes the operator that writes the rows to the given slots
    /// @param dependencies the outer values on which the rows depend
    record Available(
            String name,
            List<NamedValue> columns,
            Function<SlotList, Operator> scan,
            double rows,
            List<SlotValue> dependencies)
            implements CommonTable {}

    /// A query that is bound again at each use, like a view, so conditions reach its indexes.
    record Inlined(String name, List<String> columnNames, Query query, Scope scope)
            implements CommonTable {}

    /// A name whose use is an error. Without a position of its own, the error points at the use.
    record Unavailable(String name, SqlState code, String message, int position)
            implements CommonTable {
        Unavailable(String name, SqlState code, String message) {
            this(name, code, message, SqlException.NO_POSITION);
        }
    }
}
