package io.capstan.sql.relation;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A table whose rows are computed in memory, like those of `pg_catalog`.
public interface VirtualTable extends BaseTable {
    /// All rows. A statement asks at most once.
    List<@Nullable Object[]> rows(StatementContext context);

    /// The positions of the columns by which a [#search] finds rows, the most selective first.
    default List<Integer> keyColumns() {
        return List.of();
    }

    /// Only for a table with key columns. The rows may have no values outside `columns`.
    default Search search(StatementContext context, BitSet columns) {
        throw new IllegalStateException("virtual table " + name() + " has no keys");
    }

    /// Finds rows of the table as it was when the search began, without computing the others.
    interface Search {
        List<@Nullable Object[]> all();

        /// The rows that have one of these values in a key column.
        List<@Nullable Object[]> withValues(int column, Set<Object> values);

        /// At least the rows whose name in a key column passes the test.
        List<@Nullable Object[]> withNames(int column, Predicate<String> test);
    }

    @Override
    default List<Index> indexes() {
        return List.of();
    }

    @Override
    default TableReader reader(StatementContext context) {
        throw new IllegalStateException("virtual table " + name() + " has no stored rows");
    }
}
