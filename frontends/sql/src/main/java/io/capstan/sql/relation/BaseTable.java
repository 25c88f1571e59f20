package io.capstan.sql.relation;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A relation with rows of its own.
public non-sealed interface BaseTable extends Relation {
    /// What the planner assumes about a table without statistics.
    long DEFAULT_ESTIMATED_ROWS = 1000;

    /// The indexes that queries may use: on plain columns, with an entry for every row. A table
    /// whose rows can be locked has a primary index, if need be on a hidden column.
    List<Index> indexes();

    /// Access to the rows for one statement. It is called for every scan, so it must be cheap.
    TableReader reader(StatementContext context);

    default long estimatedRows() {
        return DEFAULT_ESTIMATED_ROWS;
    }

    /// Whether its shards can run programs on its rows.
    default boolean acceptsPrograms() {
        return false;
    }

    /// The value of this column in the rows that are older than the column.
    default @Nullable Object missingValue(int position) {
        return null;
    }

    default Optional<Index> primaryIndex() {
        return indexes().stream().filter(Index::primary).findFirst();
    }
}
