package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds the expressions of INSERT, UPDATE, DELETE or MERGE as items of queries that see the same
/// tables. That shows what their names mean, without the rights and the plan of a statement that
/// runs.
record DmlQueries(StatementBinder binder) {
    private record Unplanned(List<OutputColumn> columns) implements WriteInWith {
        @Override
        public List<@Nullable Object[]> run(Execution execution) {
            throw new IllegalStateException("the statement was bound only for its names");
        }
    }

    static WriteInWith bind(Statement statement, StatementBinder outer) {
        var dml = (Dml) statement;
        var queries = new DmlQueries(outer.with(dml));
        queries.bindClauses(dml);
        return new Unplanned(queries.binder.columnsOf(Query.of(returning(dml))));
    }

    /// The target, and the tables after FROM or USING.
    static List<FromItem> tables(Dml dml) {
        List<FromItem> others =
                switch (dml) {
                    case Dml.Insert _ -> List.of();
                    case Dml.Update update -> update.from();
                    case Dml.Delete delete -> delete.using();
                    case Dml.Merge merge -> List.of(merge.source());
                };
        return Stream.concat(Stream.of(dml.table()), others.stream()).toList();
    }

    static Query.Select returning(Dml dml) {
        return select(dml.returning(), tables(dml));
    }

    /// A query that names each table of WITH as often as an UPDATE or DELETE does; otherwise null.
    static @Nullable Query withSameReads(Dml dml) {
        if (dml.with() == null) return null;
        List<SelectItem> items = new ArrayList<>(dml.returning());
        Expr where;
        if (dml instanceof Dml.Update update) {
            where = update.where();
            for (Dml.Assignment each : update.assignments())
                items.add(new SelectItem(each.value(), null, each.value().position()));
        } else if (dml instanceof Dml.Delete delete) where = delete.where();
        else return null;
        if (where != null) items.add(new SelectItem(where, null, where.position()));
        return new Query(
                dml.with(), select(items, tables(dml)), List.of(), null, null, false, List.of());
    }

    static FromItem excluded(Dml.Insert insert) {
        return new FromItem.Table(insert.table().name(), new FromItem.Alias("excluded", List.of()));
    }

    /// Null unless the source is a plain VALUES list.
    static @Nullable List<List<Expr>> rows(Dml.Insert insert) {
        Query source = insert.source();
        return source != null
                        && source.body() instanceof Query.Values values
                        && source.equals(Query.of(values))
                ? values.rows()
                : null;
    }

    private void bindClauses(Dml dml) {
        List<FromItem> tables = tables(dml);
        switch (dml) {
            case Dml.Insert insert -> bindInsert(insert);
            case Dml.Update update -> {
                bindAssignments(update.assignments(), tables);
                bindOver(tables, update.where());
            }
            case Dml.Delete delete -> bindOver(tables, delete.where());
            case Dml.Merge merge -> {
                bindOver(tables, merge.on());
                for (Dml.When when : merge.clauses())
                    bindWhen(when, when.matched() ? tables : List.of(merge.source()));
            }
        }
    }

    private void bindInsert(Dml.Insert insert) {
        List<List<Expr>> rows = rows(insert);
        bindSubscripts(insert.columns(), List.of());
        if (rows != null) rows.forEach(row -> row.forEach(value -> bindOver(List.of(), value)));
        else if (insert.source() != null) {
            var _ = binder.columnsOf(insert.source());
        }
        Dml.OnConflict conflict = insert.onConflict();
        if (conflict == null) return;
        conflict.target().forEach(element -> bindOver(tables(insert), element.key().expr()));
        bindOver(tables(insert), conflict.targetWhere());
        List<FromItem> both = List.of(insert.table(), excluded(insert));
        bindAssignments(conflict.assignments(), both);
        bindOver(both, conflict.where());
    }

    private void bindWhen(Dml.When when, List<FromItem> tables) {
        bindOver(tables, when.condition());
        if (when.action() instanceof Dml.MergeAction.Update update)
            bindAssignments(update.assignments(), tables);
        if (when.action() instanceof Dml.MergeAction.Insert insert)
            insert.values().forEach(value -> bindOver(tables, value));
    }

    private void bindAssignments(List<Dml.Assignment> assignments, List<FromItem> tables) {
        for (Dml.Assignment assignment : assignments) {
            bindSubscripts(assignment.columns(), tables);
            bindOver(
                    tables,
                    assignment.columns().size() > 1
                                    && assignment.value() instanceof Expr.ScalarSubquery row
                            ? new Expr.Exists(row.query(), row.position())
                            : assignment.value());
        }
    }

    private void bindSubscripts(List<Name> columns, List<FromItem> tables) {
        for (Name column : columns)
            for (Expr step : column.path())
                Exprs.children(step).forEach(child -> bindOver(tables, child));
    }

    private void bindOver(List<FromItem> tables, @Nullable Expr value) {
        if (value == null || value instanceof Expr.Default) return;
        var _ =
                binder.columnsOf(
                        Query.of(
                                select(
                                        List.of(new SelectItem(value, null, value.position())),
                                        tables)));
    }

    private static Query.Select select(List<SelectItem> items, List<FromItem> from) {
        return new Query.Select(false, List.of(), items, from, null, List.of(), null, List.of());
    }
}
