package io.capstan.sql.system;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rows that further kinds of objects add to a system table with a source of its own, as a
/// composite type does to `pg_class`.
record AddedRows(String table, Function<CatalogObjects, Stream<Row>> source) {
    /// Values by the names of columns, as a [SystemTable]'s getters return them. Any other column
    /// has its constant value, if it has one, and otherwise NULL.
    static final class Row {
        final Map<String, @Nullable Object> values = new LinkedHashMap<>();

        Row with(String column, @Nullable Object value) {
            values.put(column, value);
            return this;
        }
    }
}
