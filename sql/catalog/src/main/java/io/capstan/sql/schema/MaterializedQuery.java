package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Optional;

/// What makes a table a materialized view: the query that gives it its rows.
///
/// @param populated false after `WITH NO DATA`; the view then cannot be read
public record MaterializedQuery(
        String sql, List<ViewDefinition.Dependency> dependencies, boolean populated) {
    public MaterializedQuery {
        dependencies = List.copyOf(dependencies);
    }

    /// The table as a view with the same oid, if it is a materialized one. Its query depends on
    /// other objects just as a view's does.
    public static Optional<ViewDefinition> viewOf(TableDefinition table) {
        return Optional.ofNullable(table.traits().query())
                .map(query ->
                        new ViewDefinition(
                                table.oid(),
                                table.schemaOid(),
                                table.name(),
                                table.columns(),
                                query.sql,
                                query.dependencies));
    }

    /// The table with the query of `view`.
    public static TableDefinition define(
            TableDefinition table, ViewDefinition view, boolean populated) {
        return table.with(
                table.traits()
                        .withQuery(
                                new MaterializedQuery(view.sql(), view.dependencies(), populated)));
    }

    static MaterializedQuery read(WireReader in) {
        return new MaterializedQuery(
                in.text(),
                FieldCodec.readList(
                        in, _ -> new ViewDefinition.Dependency(in.varintAsInt(), in.varintAsInt())),
                in.bool());
    }

    void write(WireWriter out) {
        FieldCodec.writeList(
                out.text(sql),
                dependencies,
                (_, each) -> out.varint(each.oid()).varint(each.lastColumnNumber()));
        out.bool(populated);
    }
}
