package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnScope.Origin;
import io.capstan.sql.advice.ColumnScope.Output;
import io.capstan.sql.advice.ColumnScope.Source;
import io.capstan.sql.advice.ColumnUses.Action;
import io.capstan.sql.advice.ColumnUses.Ordering;
import io.capstan.sql.advice.ColumnUses.Value;
import io.capstan.sql.advice.ColumnUses.Write;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.syntax.With;
import io.capstan.sql.table.StoredTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Walks the syntax of one statement, and notes its [ColumnUses].
final class UseFinder {
    private static final List<String> ORDER_OPERATORS = List.of("<", "<=", ">", ">=");
    private static final List<String> EXTREMES = List.of("min", "max");
    private static final List<String> AGGREGATES = List.of("min", "max", "count", "sum", "avg");
    private static final List<String> CLOCKS =
            List.of("now", "clock_timestamp", "statement_timestamp", "transaction_timestamp");

    private final ColumnUses uses;

    // A part of the statement has added what lies behind the ends that these had before it.
    private final List<Origin> read = new ArrayList<>();
    private final List<Origin> tested = new ArrayList<>();
    private final List<Integer> countedOids = new ArrayList<>();

    UseFinder(ColumnUses uses) {
        this.uses = uses;
    }

    List<Output> statement(Statement statement, ColumnScope outer) {
        if (statement instanceof Query query) return query(query, outer);
        return statement instanceof Dml dml ? change(dml, with(dml.with(), outer)) : List.of();
    }

    private ColumnScope with(@Nullable With with, ColumnScope outer) {
        ColumnScope scope = outer.inner();
        if (with != null)
            for (With.CommonTable table : with.tables())
                scope.commonTables.add(
                        new Source("", statement(table.statement(), scope))
                                .renamed(table.name(), table.columns()));
        return scope;
    }

    private List<Output> query(Query query, ColumnScope outer) {
        ColumnScope scope = with(query.with(), outer);
        List<Output> outputs =
                switch (query.body()) {
                    case Query.Select select -> select(select, scope);
                    case Query.Values values -> {
                        values.rows().forEach(row -> row.forEach(value -> visit(value, scope)));
                        yield List.of();
                    }
                    case Query.SetOperation both -> {
                        var _ = query(both.right(), scope);
                        yield query(both.left(), scope);
                    }
                };
        Query.Select select = query.body() instanceof Query.Select body ? body : null;
        if (select == null || !findsOneRow(select, scope))
            sort(query.orderBy(), select == null ? 0 : select.distinctOn().size(), outputs, scope);
        for (Query.Locking locking : query.locking())
            for (Source source : scope.sources)
                if (locking.tables().isEmpty()
                        || locking.tables().stream()
                                .anyMatch(name -> name.name().equals(source.name())))
                    source.tableOids().forEach(uses.lockedOids::add);
        return outputs;
    }

    private List<Output> select(Query.Select select, ColumnScope scope) {
        select.from().forEach(item -> from(item, scope));
        test(select.where(), scope);
        test(select.having(), scope);
        select.windows()
                .forEach(window -> sort(window.specification().orderBy(), 0, List.of(), scope));
        return outputs(select.items(), scope);
    }

    private List<Output> outputs(List<SelectItem> items, ColumnScope scope) {
        items.forEach(item -> visit(item.expr(), scope));
        return items.stream().flatMap(item -> scope.outputsOf(item).stream()).toList();
    }

    /// ORMs sort by the primary key even then.
    private static boolean findsOneRow(Query.Select select, ColumnScope scope) {
        if (select.from().size() != 1
                || !(select.from().getFirst() instanceof FromItem.Table item)
                || !(relation(item, scope) instanceof StoredTable table)) return false;
        List<Integer> fixed = numbers(scope.fixedBy(select.where()), table.oid());
        return table.definition().indexes().stream()
                .anyMatch(index ->
                        index.isUnique()
                                && index.predicate() == null
                                && index.columns().size() == index.parts().size()
                                && fixed.containsAll(index.columns()));
    }

    /// The first `groupKeys` only form the groups of DISTINCT ON.
    private void sort(List<SortKey> keys, int groupKeys, List<Output> outputs, ColumnScope scope) {
        for (int i = 0; i < keys.size(); i++) {
            Origin column = sortedColumn(keys.get(i).expr(), outputs, scope);
            if (column != null && i >= groupKeys)
                uses.orderings.add(new Ordering(column, "sorts by", i > groupKeys));
        }
    }

    private static @Nullable Origin sortedColumn(
            Expr key, List<Output> outputs, ColumnScope scope) {
        if (key instanceof Expr.IntegerLiteral(long place, int _)
                && place >= 1
                && place <= outputs.size()) return outputs.get((int) place - 1).origin();
        if (key instanceof Expr.ColumnRef column && column.qualifier().isEmpty())
            for (Output output : outputs)
                if (output.name().equals(column.name())) return output.origin();
        return scope.originOf(key);
    }

    private void from(FromItem item, ColumnScope scope) {
        switch (item) {
            case FromItem.Table table ->
                    add(new Source(table.name().name(), columnsOf(table, scope)), item, scope);
            case FromItem.Subquery subquery ->
                    add(new Source("", query(subquery.query(), scope)), item, scope);
            case FromItem.Function function -> visit(function.call(), scope);
            case FromItem.Join join -> {
                from(join.left(), scope);
                from(join.right(), scope);
                test(join.on(), scope);
            }
        }
    }

    private static void add(Source source, FromItem item, ColumnScope scope) {
        FromItem.Alias alias = item.alias();
        scope.sources.add(alias == null ? source : source.renamed(alias.name(), alias.columns()));
    }

    private List<Output> columnsOf(FromItem.Table item, ColumnScope scope) {
        Optional<Source> common = scope.commonTable(item.name().name());
        if (item.name().schema() == null && common.isPresent()) return common.get().outputs();
        Relation relation = relation(item, scope);
        if (relation instanceof View view)
            return new Source(
                            "",
                            query(view.query(), new ColumnScope(scope.names.forView(view), null)))
                    .renamed("", view.columns().stream().map(Column::name).toList())
                    .outputs();
        if (!(relation instanceof StoredTable table)) return List.of();
        uses.tableOids.add(table.oid());
        return table.definition().columns().stream()
                .map(column -> new Output(column.name(), new Origin(table.oid(), column.number())))
                .toList();
    }

    private static @Nullable Relation relation(FromItem.Table item, ColumnScope scope) {
        return scope.names.relation(item.name().schema(), item.name().name()).orElse(null);
    }

    private void test(@Nullable Expr condition, ColumnScope scope) {
        if (condition == null) return;
        int start = read.size();
        visit(condition, scope);
        tested.addAll(read.subList(start, read.size()));
    }

    private void visit(Expr whole, ColumnScope scope) {
        Exprs.forEach(
                whole,
                expr -> {
                    switch (expr) {
                        case Expr.ColumnRef _ ->
                                Stream.ofNullable(scope.originOf(expr)).forEach(read::add);
                        case Expr.Binary test when ORDER_OPERATORS.contains(test.operator()) -> {
                            order(test.left(), "compares", scope);
                            order(test.right(), "compares", scope);
                        }
                        case Expr.Between between -> order(between.operand(), "compares", scope);
                        case Expr.FunctionCall call -> call(call, scope);
                        case Expr.ScalarSubquery subquery -> subquery(subquery.query(), scope);
                        case Expr.Exists exists -> subquery(exists.query(), scope);
                        case Expr.ArraySubquery array -> subquery(array.query(), scope);
                        case Expr.SubqueryComparison test -> {
                            if (ORDER_OPERATORS.contains(test.operator()))
                                order(test.left(), "compares", scope);
                            subquery(test.query(), scope);
                        }
                        default -> {}
                    }
                });
    }

    private void subquery(Query query, ColumnScope scope) {
        var _ = query(query, scope);
    }

    private void call(Expr.FunctionCall call, ColumnScope scope) {
        String name = call.name().name();
        if (EXTREMES.contains(name))
            call.arguments()
                    .forEach(argument -> order(argument, "takes the " + name + "() of", scope));
        if (AGGREGATES.contains(name))
            scope.sources.stream().flatMap(Source::tableOids).forEach(countedOids::add);
        sort(call.orderBy(), 0, List.of(), scope);
        if (call.over() instanceof Window.Specification window)
            sort(window.orderBy(), 0, List.of(), scope);
    }

    private void order(Expr operand, String how, ColumnScope scope) {
        List<Expr> fields = operand instanceof Expr.Row row ? row.fields() : List.of(operand);
        for (int i = 0; i < fields.size(); i++) {
            Origin column = scope.originOf(fields.get(i));
            if (column != null) uses.orderings.add(new Ordering(column, how, i > 0));
        }
    }

    private List<Output> change(Dml dml, ColumnScope outer) {
        ColumnScope scope = outer.inner();
        from(dml.table(), scope);
        int start = read.size();
        List<Output> returned = outputs(dml.returning(), scope);
        List<Origin> shown = new ArrayList<>(read.subList(start, read.size()));
        returned.forEach(output -> Stream.ofNullable(output.origin()).forEach(shown::add));
        var target = new Target(scope, dml.returning().isEmpty() ? null : shown);
        switch (dml) {
            case Dml.Insert insert -> insert(insert, target, outer);
            case Dml.Update update -> {
                update.from().forEach(item -> from(item, scope));
                write(target, Action.UPDATE, update.assignments(), update.where());
            }
            case Dml.Delete delete -> {
                delete.using().forEach(item -> from(item, scope));
                write(target, Action.DELETE, List.of(), delete.where());
            }
            case Dml.Merge merge -> {
                from(merge.source(), scope);
                test(merge.on(), scope);
                merge.clauses().forEach(clause -> merge(clause, target));
            }
        }
        return returned;
    }

    /// The first source of the scope is the written table.
    private record Target(ColumnScope scope, @Nullable List<Origin> returned) {}

    private void insert(Dml.Insert insert, Target target, ColumnScope outer) {
        if (insert.source() != null) subquery(insert.source(), outer);
        Dml.OnConflict conflict = insert.onConflict();
        boolean doesNothing = conflict != null && conflict.assignments().isEmpty();
        write(target, doesNothing ? Action.INSERT_IF_ABSENT : Action.INSERT, List.of(), null);
        if (conflict != null && !doesNothing)
            write(target, Action.UPSERT, conflict.assignments(), conflict.where());
    }

    private void merge(Dml.When clause, Target target) {
        switch (clause.action()) {
            case Dml.MergeAction.Update update ->
                    write(target, Action.UPSERT, update.assignments(), clause.condition());
            case Dml.MergeAction.Delete _ ->
                    write(target, Action.DELETE, List.of(), clause.condition());
            case Dml.MergeAction.Insert _ ->
                    write(target, Action.INSERT_IF_ABSENT, List.of(), clause.condition());
            case Dml.MergeAction.Nothing _ -> test(clause.condition(), target.scope());
        }
    }

    private void write(
            Target target, Action action, List<Dml.Assignment> assignments, @Nullable Expr where) {
        ColumnScope scope = target.scope();
        Source table = scope.sources.getFirst();
        int countedBefore = countedOids.size();
        test(where, scope);
        countedOids.subList(countedBefore, countedOids.size()).clear(); // No row stores those.
        List<Origin> guards = List.copyOf(tested);
        int oid = table.tableOids().findFirst().orElse(0);
        SortedMap<Integer, Value> assigned = new TreeMap<>();

        for (Dml.Assignment assignment : assignments)
            for (Name name : assignment.columns())
                table.find(name.value())
                        .map(Output::origin)
                        .ifPresent(column ->
                                assigned.put(
                                        column.number(),
                                        name.path().isEmpty()
                                                ? valueOf(assignment.value(), column, scope)
                                                : Value.OLD_VALUE));
        List<Origin> returned = target.returned();
        uses.writes.add(
                new Write(
                        oid,
                        action,
                        assigned,
                        numbers(guards, oid),
                        numbers(scope.fixedBy(where), oid),
                        countedOids.stream().distinct().toList(),
                        returned == null ? null : numbers(returned, oid)));
    }

    private Value valueOf(Expr value, Origin column, ColumnScope scope) {
        int start = read.size();
        int counted = countedOids.size();
        int tests = tested.size();
        visitUnlessKept(value, column, scope);
        List<Origin> inputs = read.subList(start, read.size());
        if (countedOids.size() > counted) return Value.OTHER;
        if (inputs.contains(column)) return Value.OLD_VALUE;
        if (isPresentTime(value)) return Value.PRESENT_TIME;
        // An ORM updates several rows at once with CASE WHEN id = …, which reads what WHERE reads.
        return tested.size() == tests && tested.containsAll(inputs) ? Value.GIVEN : Value.OTHER;
    }

    /// `coalesce($1, title)` and `CASE … ELSE title END` compute nothing from `title`.
    private void visitUnlessKept(Expr value, Origin column, ColumnScope scope) {
        switch (value) {
            case Expr.Cast cast -> visitUnlessKept(cast.operand(), column, scope);
            case Expr.Conditional choice when choice.kind() == Expr.ConditionalKind.COALESCE -> {
                choice.arguments()
                        .subList(0, choice.arguments().size() - 1)
                        .forEach(each -> visit(each, scope));
                visitUnlessKept(choice.arguments().getLast(), column, scope);
            }
            case Expr.Case choice -> {
                if (choice.operand() != null) visit(choice.operand(), scope);
                for (Expr.When branch : choice.branches()) {
                    visit(branch.condition(), scope);
                    visitUnlessKept(branch.result(), column, scope);
                }
                if (choice.otherwise() != null) visitUnlessKept(choice.otherwise(), column, scope);
            }
            default -> {
                if (!column.equals(scope.originOf(value))) visit(value, scope);
            }
        }
    }

    /// Also in another zone or unit, but not with an interval added.
    private static boolean isPresentTime(Expr value) {
        return switch (value) {
            case Expr.SessionValue keyword -> keyword.kind().name().matches(".*(TIMESTAMP|DATE)");
            case Expr.Cast cast -> isPresentTime(cast.operand());
            case Expr.Binary product ->
                    product.operator().equals("*") && isPresentTime(product.left());
            case Expr.FunctionCall call ->
                    CLOCKS.contains(call.name().name())
                            || call.arguments().stream().anyMatch(UseFinder::isPresentTime);
            default -> false;
        };
    }

    private static List<Integer> numbers(List<Origin> columns, int tableOid) {
        return columns.stream()
                .filter(column -> column.tableOid() == tableOid)
                .map(Origin::number)
                .distinct()
                .toList();
    }
}
