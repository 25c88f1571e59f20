package io.capstan.sql.relation;

import io.capstan.sql.syntax.Query;
import java.util.List;

/// A named query. Its columns are the first output columns of `query`.
public record View(String schema, String name, int oid, List<Column> columns, Query query)
        implements Relation {}
