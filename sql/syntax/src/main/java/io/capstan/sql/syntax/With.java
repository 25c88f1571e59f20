package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A WITH clause.
public record With(boolean recursive, List<CommonTable> tables, int position) {
    /// `name (columns) AS (statement)`, where the statement is a [Query] or a [Dml].
    ///
    /// @param materialized null unless the statement says `[NOT] MATERIALIZED`
    public record CommonTable(
            String name,
            List<String> columns,
            @Nullable Boolean materialized,
            Statement statement,
            @Nullable Search search,
            @Nullable Cycle cycle,
            int position) {}

    /// `SEARCH {DEPTH | BREADTH} FIRST BY columns SET sequence`.
    public record Search(boolean depthFirst, List<String> columns, String sequence, int position) {}

    /// `CYCLE columns SET mark TO found DEFAULT otherwise USING path`.
    public record Cycle(
            List<String> columns,
            String mark,
            Expr found,
            Expr otherwise,
            String path,
            int position) {}
}
