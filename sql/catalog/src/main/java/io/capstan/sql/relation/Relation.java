package io.capstan.sql.relation;

import java.util.List;

/// Something that a query can name in FROM. It is immutable, because cached plans refer to it.
public sealed interface Relation permits BaseTable, View {
    String schema();

    String name();

    int oid();

    /// The columns, in the order of the values of a row.
    List<Column> columns();
}
