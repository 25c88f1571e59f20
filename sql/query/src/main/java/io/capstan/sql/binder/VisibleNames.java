package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.stream.Stream;

/// The tables and columns that some items of FROM make visible. `columns` is what `*` means.
record VisibleNames(List<ScopeTable> tables, List<NamedValue> columns) {
    static final VisibleNames NONE = new VisibleNames(List.of(), List.of());

    static VisibleNames of(ScopeTable table) {
        return new VisibleNames(List.of(table), table.columns());
    }

    VisibleNames and(VisibleNames other) {
        for (ScopeTable table : other.tables) {
            if (tables.stream().anyMatch(table::conflictsWith)) {
                throw new SqlException(
                        SqlState.DUPLICATE_ALIAS,
                        "table name \"" + table.name() + "\" specified more than once");
            }
        }
        return concat(other);
    }

    /// Like [#and], but a name may occur twice, because an alias may yet hide one.
    VisibleNames concat(VisibleNames other) {
        return new VisibleNames(
                Stream.concat(tables.stream(), other.tables.stream()).toList(),
                Stream.concat(columns.stream(), other.columns.stream()).toList());
    }
}
