package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.With;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Prints INSERT, UPDATE, DELETE and MERGE for a [QueryPrinter], after [DmlQueries] has bound them.
final class DmlPrinter {
    private final QueryPrinter queries;
    private final QueryMeaning meaning;
    private final DefinitionLayout out;
    private final PrintedNames names;
    private final ExpressionPrinter expressions;

    DmlPrinter(QueryPrinter queries) {
        this.queries = queries;
        this.meaning = queries.meaning;
        this.out = queries.out;
        this.names = queries.tables;
        this.expressions = queries.expressions;
    }

    void print(Dml dml, boolean namesMatter) {
        DmlQueries.tables(dml).forEach(names::name);
        With with = dml.with();
        if (with != null) queries.with(with);
        switch (dml) {
            case Dml.Insert insert -> insert(insert);
            case Dml.Update update -> {
                target("UPDATE ", update.table(), " ");
                assignments(" SET ", update.table(), update.assignments());
                queries.from(" FROM ", update.from());
                queries.condition(1, " WHERE ", update.where());
            }
            case Dml.Delete delete -> {
                target("DELETE FROM ", delete.table(), " ");
                queries.from(" USING ", delete.using());
                queries.condition(1, " WHERE ", delete.where());
            }
            case Dml.Merge merge -> merge(merge);
        }
        if (!dml.returning().isEmpty()) queries.returning(DmlQueries.returning(dml), namesMatter);
    }

    private void target(String keyword, FromItem.Table table, String beforeAlias) {
        Relation relation = QueryMeaning.require(meaning.tables, table).relation();
        if (relation == null) throw QueryMeaning.unprintable(table);
        out.open(keyword + (table.name().only() ? "ONLY " : "") + names.relationName(relation));
        if (table.alias() != null
                || !names.of(table).equals(Identifiers.quote(names.currentName(relation))))
            out.write(beforeAlias + names.of(table));
    }

    private void insert(Dml.Insert insert) {
        FromItem.Table table = insert.table();
        Query source = insert.source();
        List<List<Expr>> rows = DmlQueries.rows(insert);
        target("INSERT INTO ", table, " AS ");
        if (source == null) out.write(" DEFAULT VALUES");
        else {
            int count =
                    rows == null
                            ? queries.types(source.body()).size()
                            : values(rows.getFirst(), List.of()).size();
            List<SqlType> types = columnList(table, insert.columns(), count, insert.overriding());
            out.write(" ");
            if (rows == null)
                queries.query(
                        source, List.of(), false, Collections.nCopies(count, SqlType.UNKNOWN));
            else if (rows.size() == 1) row(out.clause(2, "VALUES "), rows.getFirst(), types, ", ");
            else out.write("VALUES ").list(rows, ", ", row -> row(out, row, types, ","));
        }
        if (insert.onConflict() != null) conflict(insert, insert.onConflict());
    }

    /// Returns the types of the columns.
    private List<SqlType> columnList(
            FromItem table, List<Name> written, int count, Dml.Overriding overriding) {
        List<Name> columns =
                !written.isEmpty()
                        ? written
                        : columnsOf(table).stream()
                                .limit(count)
                                .map(column -> new Name(column.name(), 0))
                                .toList();
        out.write(" (").list(columns, ", ", column -> column(table, column));
        out.write(
                overriding == Dml.Overriding.NONE
                        ? ")"
                        : ") OVERRIDING " + QueryPrinter.words(overriding));
        return columns.stream().map(column -> literalType(table, column)).toList();
    }

    private void row(
            DefinitionLayout place, List<Expr> row, List<SqlType> types, String separator) {
        place.write("(").list(values(row, types), separator, PrintedExpression::write);
        place.write(")");
    }

    private List<PrintedExpression> values(List<Expr> row, List<SqlType> types) {
        List<PrintedExpression> values = new ArrayList<>();
        for (Expr value : row)
            values.addAll(
                    expressions.expanded(
                            value,
                            values.size() < types.size()
                                    ? types.get(values.size())
                                    : SqlType.UNKNOWN));
        return values;
    }

    private void conflict(Dml.Insert insert, Dml.OnConflict conflict) {
        out.write(" ON CONFLICT");
        if (!conflict.target().isEmpty())
            queries.over(
                    insert.table(),
                    () ->
                            expressions.enclosed(
                                    "(",
                                    conflict.target().stream().map(this::arbiter).toList(),
                                    ")"));
        Expr predicate = conflict.targetWhere();
        if (predicate != null) {
            out.clause(1, " WHERE ");
            queries.over(insert.table(), () -> expressions.typed(predicate, SqlType.BOOL));
        }
        if (conflict.constraint() != null)
            out.write(" ON CONSTRAINT " + Identifiers.quote(conflict.constraint()));
        if (conflict.assignments().isEmpty()) {
            out.write(" DO NOTHING");
            return;
        }
        names.name(DmlQueries.excluded(insert));
        assignments(" DO UPDATE SET ", insert.table(), conflict.assignments());
        queries.condition(1, " WHERE ", conflict.where());
    }

    private PrintedExpression arbiter(IndexElement element) {
        if (element.collation() != null || element.operatorClass() != null)
            throw QueryMeaning.unprintable(element);
        Expr key = element.key().expr();
        return key instanceof Expr.ColumnRef || key instanceof Expr.FunctionCall
                ? expressions.of(key)
                : expressions.enclosed("(", List.of(expressions.of(key)), ")");
    }

    private void merge(Dml.Merge merge) {
        target("MERGE INTO ", merge.table(), " ");
        queries.from(" USING ", List.of(merge.source()));
        queries.condition(2, " ON ", merge.on());
        for (Dml.When when : merge.clauses()) {
            out.clause(2, when.matched() ? " WHEN MATCHED" : " WHEN NOT MATCHED");
            queries.condition(3, " AND ", when.condition());
            out.clause(3, " THEN ");
            action(merge.table(), when.action());
        }
    }

    private void action(FromItem table, Dml.MergeAction action) {
        switch (action) {
            case Dml.MergeAction.Insert insert when insert.values().isEmpty() ->
                    out.write("INSERT DEFAULT VALUES");
            case Dml.MergeAction.Insert insert -> {
                out.write("INSERT");
                List<SqlType> types =
                        columnList(
                                table,
                                insert.columns(),
                                values(insert.values(), List.of()).size(),
                                insert.overriding());
                row(out.clause(4, " VALUES "), insert.values(), types, ", ");
            }
            case Dml.MergeAction.Update update ->
                    assignments("UPDATE SET ", table, update.assignments());
            case Dml.MergeAction.Delete _ -> out.write("DELETE");
            case Dml.MergeAction.Nothing _ -> out.write("DO NOTHING");
        }
    }

    private void assignments(String keyword, FromItem table, List<Dml.Assignment> assignments) {
        out.write(keyword)
                .list(
                        assignments,
                        ", ",
                        assignment -> {
                            boolean isRow = assignment.columns().size() > 1;
                            out.write(isRow ? "(" : "")
                                    .list(
                                            assignment.columns(),
                                            ", ",
                                            column -> column(table, column));
                            out.write(isRow ? ") = " : " = ");
                            expressions
                                    .typed(
                                            assignment.value(),
                                            literalType(table, assignment.columns().getFirst()))
                                    .write();
                        });
    }

    private void column(FromItem table, Name column) {
        out.write(Identifiers.quote(names.columnNames(table).get(indexOf(table, column))));
        column.path().forEach(expressions::step);
    }

    /// A literal is shown with the type that it is read as, before lengths and domains apply.
    private SqlType literalType(FromItem table, Name column) {
        SqlType type = columnsOf(table).get(indexOf(table, column)).type().base();
        for (Expr step : column.path()) {
            if (step instanceof Expr.FieldAccess) return SqlType.UNKNOWN;
            if (step instanceof Expr.Subscript && type.isArray()) type = type.element();
        }
        return type.withoutTypmod();
    }

    private int indexOf(FromItem table, Name column) {
        int index =
                columnsOf(table).stream().map(NamedValue::name).toList().indexOf(column.value());
        if (index < 0) throw QueryMeaning.unprintable(column);
        return index;
    }

    private List<NamedValue> columnsOf(FromItem table) {
        return QueryMeaning.require(meaning.tables, table).columns();
    }
}
