package io.capstan.sql.relation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table whose rows are computed in memory, like those of `pg_catalog`.
public interface VirtualTable extends BaseTable {
    /// All rows. A statement asks at most once.
    List<@Nullable Object[]> rows(StatementContext context);

    @Override
    default List<Index> indexes() {
        return List.of();
    }

    @Override
    default TableReader reader(StatementContext context) {
        throw new IllegalStateException("virtual table " + name() + " has no stored rows");
    }
}
