package io.capstan.sql.parser;

import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.syntax.With;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints a query, INSERT, UPDATE or DELETE with parentheses around every join and set operand.
final class StatementPrinter {
    private StatementPrinter() {}

    static boolean canPrint(Statement statement) {
        return statement instanceof Query || statement instanceof Dml;
    }

    static String print(Statement statement) {
        return statement instanceof Query query ? query(query) : dml((Dml) statement);
    }

    static String subquery(Statement statement) {
        return "(" + print(statement) + ")";
    }

    static String flag(boolean present, String text) {
        return present ? text : "";
    }

    static String clause(String keyword, @Nullable Expr expr) {
        return clause(keyword, expr, ExprPrinter::print);
    }

    static <T> String clause(String keyword, @Nullable T node, Function<T, String> printer) {
        return node == null ? "" : keyword + printer.apply(node);
    }

    static <T> String list(String keyword, List<T> nodes, Function<T, String> printer) {
        return flag(!nodes.isEmpty(), keyword)
                + nodes.stream().map(printer).collect(Collectors.joining(", "));
    }

    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String query(Query query) {
        String limit =
                query.withTies()
                        ? clause(" fetch first ", query.limit()) + " rows with ties"
                        : clause(" limit ", query.limit());
        return with(query.with())
                + body(query.body())
                + ExprPrinter.orderBy(query.orderBy())
                + limit
                + clause(" offset ", query.offset())
                + query.locking().stream()
                        .map(StatementPrinter::locking)
                        .collect(Collectors.joining());
    }

    private static String locking(Query.Locking lock) {
        return " for "
                + words(lock.strength())
                + list(" of ", lock.tables(), ExprPrinter::name)
                + flag(lock.waitPolicy() != Query.WaitPolicy.WAIT, " " + words(lock.waitPolicy()));
    }

    private static String with(@Nullable With with) {
        return with == null
                ? ""
                : list(
                        "with " + flag(with.recursive(), "recursive "),
                        with.tables(),
                        StatementPrinter::commonTable);
    }

    private static String commonTable(With.CommonTable table) {
        String materialized =
                clause("", table.materialized(), yes -> flag(!yes, "not ") + "materialized ");
        return Identifiers.quote(table.name())
                + columns("", table.columns())
                + " as "
                + materialized
                + subquery(table.statement());
    }

    private static String body(Query.Body body) {
        return switch (body) {
            case Query.Values values -> list("values ", values.rows(), ExprPrinter::tuple);
            case Query.SetOperation set ->
                    subquery(set.left())
                            + " "
                            + words(set.operator())
                            + flag(set.all(), " all")
                            + " "
                            + subquery(set.right());
            case Query.Select select -> select(select);
        };
    }

    private static String select(Query.Select select) {
        return "select"
                + flag(select.distinct(), " distinct")
                + flag(
                        !select.distinctOn().isEmpty(),
                        " on " + ExprPrinter.tuple(select.distinctOn()))
                + items(" ", select.items())
                + list(" from ", select.from(), StatementPrinter::from)
                + clause(" where ", select.where())
                + ExprPrinter.all(" group by ", select.groupBy())
                + clause(" having ", select.having())
                + list(" window ", select.windows(), StatementPrinter::window);
    }

    private static String window(Window.Definition window) {
        return Identifiers.quote(window.name())
                + " as "
                + ExprPrinter.window(window.specification());
    }

    private static String items(String keyword, List<SelectItem> items) {
        return list(
                keyword,
                items,
                item ->
                        ExprPrinter.print(item.expr())
                                + clause(" as ", item.alias(), Identifiers::quote));
    }

    private static String from(FromItem item) {
        String source =
                switch (item) {
                    case FromItem.Table table -> ExprPrinter.name(table.name());
                    case FromItem.Subquery query ->
                            flag(query.lateral(), "lateral ") + subquery(query.query());
                    case FromItem.Function function ->
                            ExprPrinter.print(function.call())
                                    + flag(function.withOrdinality(), " with ordinality");
                    case FromItem.Join join -> "(" + join(join) + ")";
                };
        if (item instanceof FromItem.Function function && !function.definitions().isEmpty())
            return source
                    + " as "
                    + (item.alias() == null ? "" : Identifiers.quote(item.alias().name()))
                    + " ("
                    + list(
                            "",
                            function.definitions(),
                            column ->
                                    Identifiers.quote(column.name())
                                            + " "
                                            + ExprPrinter.type(column.type()))
                    + ")";
        return source
                + clause(
                        " as ",
                        item.alias(),
                        alias -> Identifiers.quote(alias.name()) + columns("", alias.columns()));
    }

    private static String join(FromItem.Join join) {
        String condition = clause(" on ", join.on()) + columns(" using ", join.using());
        String kind =
                condition.isEmpty() && !join.natural()
                        ? "cross"
                        : flag(join.natural(), "natural ") + words(join.kind());
        return from(join.left()) + " " + kind + " join " + from(join.right()) + condition;
    }

    private static String dml(Dml dml) {
        String table = from(dml.table());
        String action =
                switch (dml) {
                    case Dml.Insert insert -> "insert into " + table + insert(insert);
                    case Dml.Merge merge ->
                            "merge into "
                                    + table
                                    + " using "
                                    + from(merge.source())
                                    + clause(" on ", merge.on())
                                    + merge.clauses().stream()
                                            .map(StatementPrinter::when)
                                            .collect(Collectors.joining());
                    case Dml.Update update ->
                            "update "
                                    + table
                                    + assignments(update.assignments())
                                    + list(" from ", update.from(), StatementPrinter::from)
                                    + clause(" where ", update.where());
                    case Dml.Delete delete ->
                            "delete from "
                                    + table
                                    + list(" using ", delete.using(), StatementPrinter::from)
                                    + clause(" where ", delete.where());
                };
        return with(dml.with()) + action + items(" returning ", dml.returning());
    }

    private static String when(Dml.When when) {
        String action =
                switch (when.action()) {
                    case Dml.MergeAction.Insert insert ->
                            "insert "
                                    + targets(insert.columns())
                                    + flag(
                                            insert.overriding() != Dml.Overriding.NONE,
                                            " overriding " + words(insert.overriding()))
                                    + (insert.values().isEmpty()
                                            ? " default values"
                                            : list(" values (", insert.values(), ExprPrinter::print)
                                                    + ")");
                    case Dml.MergeAction.Update update ->
                            "update" + assignments(update.assignments());
                    case Dml.MergeAction.Delete _ -> "delete";
                    case Dml.MergeAction.Nothing _ -> "do nothing";
                };
        return " when "
                + flag(!when.matched(), "not ")
                + "matched"
                + clause(" and ", when.condition())
                + " then "
                + action;
    }

    private static String insert(Dml.Insert insert) {
        return targets(insert.columns())
                + flag(
                        insert.overriding() != Dml.Overriding.NONE,
                        " overriding " + words(insert.overriding()))
                + (insert.source() == null ? " default values" : subquery(insert.source()))
                + clause(" on conflict ", insert.onConflict(), StatementPrinter::onConflict);
    }

    private static String onConflict(Dml.OnConflict conflict) {
        return list("(", conflict.target(), StatementPrinter::indexElement)
                + flag(!conflict.target().isEmpty(), ")")
                + clause(" where ", conflict.targetWhere())
                + clause("on constraint ", conflict.constraint(), Identifiers::quote)
                + (conflict.assignments().isEmpty() ? " do nothing" : " do update")
                + assignments(conflict.assignments())
                + clause(" where ", conflict.where());
    }

    private static String indexElement(IndexElement element) {
        return ExprPrinter.print(element.key().expr())
                + clause(" collate ", element.collation(), ExprPrinter::name)
                + clause(" ", element.operatorClass(), ExprPrinter::name)
                + flag(element.descending(), " desc");
    }

    private static String assignments(List<Dml.Assignment> assignments) {
        return list(" set ", assignments, StatementPrinter::assignment);
    }

    private static String assignment(Dml.Assignment assignment) {
        List<Name> names = assignment.columns();
        return (names.size() == 1 ? target(names.getFirst()) : targets(names))
                + clause(" = ", assignment.value());
    }

    private static String targets(List<Name> names) {
        return names.isEmpty() ? "" : " (" + list("", names, StatementPrinter::target) + ")";
    }

    private static String target(Name name) {
        return Identifiers.quote(name.value())
                + name.path().stream().map(StatementPrinter::step).collect(Collectors.joining());
    }

    private static String step(Expr step) {
        return switch (step) {
            case Expr.Subscript at -> "[" + ExprPrinter.print(at.index()) + "]";
            case Expr.Slice at -> "[" + clause("", at.lower()) + ":" + clause("", at.upper()) + "]";
            case Expr.FieldAccess(_, String field, _) when field != null ->
                    "." + Identifiers.quote(field);
            default -> ".*";
        };
    }

    private static String columns(String keyword, List<String> names) {
        return list(keyword + "(", names, Identifiers::quote) + flag(!names.isEmpty(), ")");
    }
}
