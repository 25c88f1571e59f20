package io.capstan.sql.relation;

import io.capstan.sql.syntax.Query;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A named query. Its columns are the first output columns of `query`.
///
/// @param origin the names that it was found in, if they are of another time than the session's
public record View(
        String schema,
        String name,
        int oid,
        List<Column> columns,
        Query query,
        @Nullable Namespace origin)
        implements Relation {
    public View(String schema, String name, int oid, List<Column> columns, Query query) {
        this(schema, name, oid, columns, query, null);
    }
}
