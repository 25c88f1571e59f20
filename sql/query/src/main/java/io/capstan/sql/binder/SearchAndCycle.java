package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.With;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rewrites a recursive query with SEARCH or CYCLE into one that computes their columns itself, as
/// section 7.8.2 of PostgreSQL's manual shows.
final class SearchAndCycle {
    private static final String DEPTH = "*DEPTH*";

    private static final int NOWHERE = SqlException.NO_POSITION;
    private static final String SEED = "*TLOCRN*";

    private final With.CommonTable table;
    private final List<String> columns;
    private final Query.Select step;

    /// The name by which the recursive term reads the previous rows.
    private final String self;

    private final List<String> names;
    private final List<Expr> firstValues = new ArrayList<>();
    private final List<Expr> nextValues = new ArrayList<>();

    private SearchAndCycle(
            With.CommonTable table, List<String> columns, Query.Select step, String self) {
        this.table = table;
        this.columns = columns;
        this.step = step;
        this.self = self;
        names = new ArrayList<>(columns);
    }

    static With.CommonTable expand(
            With.CommonTable table, boolean recursive, BindingState state, Scope scope) {
        if (!recursive
                || !(table.statement() instanceof Query query)
                || !(query.body() instanceof Query.SetOperation union))
            throw syntaxError("WITH query is not recursive").at(table.position());
        if (union.left().body() instanceof Query.SetOperation)
            throw syntaxError(
                    "with a SEARCH or CYCLE clause, the left side of the UNION must be a SELECT");
        if (!(union.right().body() instanceof Query.Select step))
            throw syntaxError(
                    "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT");
        FromItem.Table reference =
                leaves(step.from())
                        .filter(item -> isReference(item, table))
                        .map(FromItem.Table.class::cast)
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"%s\" must be at the top level of its right-hand SELECT",
                                        table.name()));
        List<NamedValue> first =
                new QueryBinder(state, WithBinder.bind(state, scope, query.with(), null))
                        .bind(union.left())
                        .columns();
        List<String> columns =
                NamedValue.rename(first, table.columns(), "WITH query \"" + table.name() + "\"")
                        .stream()
                        .map(NamedValue::name)
                        .toList();
        return new SearchAndCycle(table, columns, step, nameOf(reference)).rewrite(query, union);
    }

    private static Stream<FromItem> leaves(List<FromItem> items) {
        return items.stream()
                .flatMap(item ->
                        item instanceof FromItem.Join join && join.alias() == null
                                ? leaves(List.of(join.left(), join.right()))
                                : Stream.of(item));
    }

    private static boolean isReference(FromItem item, With.CommonTable table) {
        return item instanceof FromItem.Table named
                && named.name().schema() == null
                && named.name().name().equals(table.name());
    }

    private static String nameOf(FromItem item) {
        if (item.alias() != null) return item.alias().name();
        return item instanceof FromItem.Function function
                ? ColumnNames.of(function.call())
                : ((FromItem.Table) item).name().name();
    }

    private With.CommonTable rewrite(Query query, Query.SetOperation union) {
        With.Cycle cycle = table.cycle();
        if (table.search() != null) addSearch(table.search());
        if (cycle != null) addCycle(cycle);
        var seed = new FromItem.Subquery(union.left(), false, new FromItem.Alias(SEED, columns));
        var body =
                new Query.SetOperation(
                        union.operator(),
                        union.all(),
                        select(firstValues, seed, null),
                        nextRows(union.right(), cycle));
        var whole =
                new Query(
                        query.with(),
                        body,
                        query.orderBy(),
                        query.limit(),
                        query.offset(),
                        query.withTies(),
                        query.locking());
        return new With.CommonTable(
                table.name(), names, table.materialized(), whole, null, null, table.position());
    }

    /// The recursive term also hands on the added columns of the previous row, under their names.
    private Query nextRows(Query right, With.@Nullable Cycle cycle) {
        List<SelectItem> items = new ArrayList<>();
        step.items().forEach(item -> items.addAll(withoutAddedColumns(item)));
        names.subList(columns.size(), names.size())
                .forEach(name -> items.add(item(column(self, name))));
        var extended =
                new Query.Select(
                        step.distinct(),
                        step.distinctOn(),
                        items,
                        step.from(),
                        step.where(),
                        step.groupBy(),
                        step.having(),
                        step.windows());
        var inner =
                new Query(
                        right.with(),
                        extended,
                        right.orderBy(),
                        right.limit(),
                        right.offset(),
                        right.withTies(),
                        right.locking());
        return select(
                nextValues,
                new FromItem.Subquery(inner, false, new FromItem.Alias(SEED, names)),
                cycle == null
                        ? null
                        : new Expr.Binary(
                                "<>", column(SEED, cycle.mark()), cycle.found(), NOWHERE));
    }

    private List<SelectItem> withoutAddedColumns(SelectItem item) {
        if (!(item.expr() instanceof Expr.Star star)) return List.of(item);
        if (star.qualifier().isEmpty())
            return leaves(step.from())
                    .flatMap(each ->
                            withoutAddedColumns(item(new Expr.Star(List.of(nameOf(each)), NOWHERE)))
                                    .stream())
                    .toList();
        return star.qualifier().equals(List.of(self))
                ? columns.stream().map(name -> item(column(self, name))).toList()
                : List.of(item);
    }

    private Query select(List<Expr> added, FromItem from, @Nullable Expr where) {
        List<SelectItem> items =
                Stream.concat(columns.stream().map(name -> column(SEED, name)), added.stream())
                        .map(SearchAndCycle::item)
                        .toList();
        return Query.of(
                new Query.Select(
                        false, List.of(), items, List.of(from), where, List.of(), null, List.of()));
    }

    private void addSearch(With.Search search) {
        List<Expr> keys = keys("search", search.columns(), search.position());
        addName("search sequence", search.sequence(), search.position());
        Expr previous = column(SEED, search.sequence());
        if (search.depthFirst()) {
            addPath(previous, keys);
            return;
        }
        var zero =
                new Expr.Cast(
                        new Expr.IntegerLiteral(0, NOWHERE), Parser.parseTypeName("int8"), NOWHERE);
        firstValues.add(row(zero, keys));
        nextValues.add(
                row(
                        new Expr.Binary(
                                "+",
                                new Expr.FieldAccess(previous, DEPTH, NOWHERE),
                                new Expr.IntegerLiteral(1, NOWHERE),
                                NOWHERE),
                        keys));
    }

    private void addCycle(With.Cycle cycle) {
        List<Expr> keys = keys("cycle", cycle.columns(), cycle.position());
        if (cycle.mark().equals(cycle.path()))
            throw syntaxError("cycle mark column name and cycle path column name are the same")
                    .at(cycle.position());
        addName("cycle mark", cycle.mark(), cycle.position());
        addName("cycle path", cycle.path(), cycle.position());
        Expr path = column(SEED, cycle.path());
        firstValues.add(mark(new Expr.BooleanLiteral(false, NOWHERE), cycle));
        nextValues.add(
                mark(
                        new Expr.ArrayComparison(
                                "=", new Expr.Row(keys, NOWHERE), false, path, NOWHERE),
                        cycle));
        addPath(path, keys);
    }

    private static Expr mark(Expr condition, With.Cycle cycle) {
        return new Expr.Case(
                null,
                List.of(new Expr.When(condition, cycle.found(), NOWHERE)),
                cycle.otherwise(),
                NOWHERE);
    }

    private void addPath(Expr previous, List<Expr> keys) {
        var here =
                new Expr.ArrayConstructor(
                        List.of(
                                new Expr.Row(
                                        keys,
                                        keys.stream().map(ColumnNames::of).toList(),
                                        NOWHERE)),
                        NOWHERE);
        firstValues.add(here);
        nextValues.add(new Expr.Binary("||", previous, here, NOWHERE));
    }

    private List<Expr> keys(String clause, List<String> named, int position) {
        List<Expr> keys = new ArrayList<>();
        for (String name : named) {
            if (!columns.contains(name))
                throw syntaxError(clause + " column \"" + name + "\" not in WITH query column list")
                        .at(position);
            if (named.indexOf(name) < keys.size())
                throw SqlErrors.of(
                                SqlState.DUPLICATE_COLUMN,
                                "%s column \"%s\" specified more than once",
                                clause,
                                name)
                        .at(position);
            keys.add(column(SEED, name));
        }
        return keys;
    }

    private void addName(String role, String name, int position) {
        if (columns.contains(name))
            throw syntaxError(
                            role
                                    + " column name \""
                                    + name
                                    + "\" already used in WITH query column list")
                    .at(position);
        if (names.contains(name))
            throw syntaxError(
                            "search sequence column name and " + role + " column name are the same")
                    .at(position);
        names.add(name);
    }

    private static Expr row(Expr depth, List<Expr> keys) {
        return new Expr.Row(
                Stream.concat(Stream.of(depth), keys.stream()).toList(),
                Stream.concat(Stream.of(DEPTH), keys.stream().map(ColumnNames::of)).toList(),
                NOWHERE);
    }

    private static Expr column(String table, String name) {
        return new Expr.ColumnRef(List.of(table), name, NOWHERE);
    }

    private static SelectItem item(Expr value) {
        return new SelectItem(value, null, NOWHERE);
    }

    private static SqlException syntaxError(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }
}
