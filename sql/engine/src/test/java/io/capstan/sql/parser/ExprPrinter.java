package io.capstan.sql.parser;

import static io.capstan.sql.parser.StatementPrinter.clause;
import static io.capstan.sql.parser.StatementPrinter.flag;
import static io.capstan.sql.parser.StatementPrinter.list;
import static io.capstan.sql.parser.StatementPrinter.subquery;
import static io.capstan.sql.parser.StatementPrinter.words;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.syntax.Window;
import java.util.List;
import java.util.stream.Collectors;

/// Prints an expression with parentheses around every operator, so the text shows the tree.
final class ExprPrinter {
    private ExprPrinter() {}

    static String print(Expr expr) {
        return switch (expr) {
            case Expr.NullLiteral _ -> "null";
            case Expr.Default _ -> "(default)";
            case Expr.BooleanLiteral e -> Boolean.toString(e.value());
            case Expr.IntegerLiteral e -> number(Long.toString(e.value()));
            case Expr.DecimalLiteral e -> number(e.text());
            case Expr.StringLiteral e -> "'" + e.value().replace("'", "''") + "'";
            case Expr.Parameter e -> "$" + e.number();
            case Expr.ColumnRef e -> qualifier(e.qualifier()) + Identifiers.quote(e.name());
            case Expr.Star e -> qualifier(e.qualifier()) + "*";
            case Expr.FieldAccess e ->
                    container(e.row())
                            + "."
                            + (e.field() == null ? "*" : Identifiers.quote(e.field()));
            case Expr.Subscript e ->
                    container(e.container(), e.afterParenthesis()) + "[" + print(e.index()) + "]";
            case Expr.Slice e ->
                    container(e.array(), e.afterParenthesis())
                            + "["
                            + clause("", e.lower())
                            + ":"
                            + clause("", e.upper())
                            + "]";
            case Expr.Unary e -> "(" + spelled(e.operator()) + " " + print(e.operand()) + ")";
            case Expr.Binary e -> infix(e.left(), e.operator(), print(e.right()));
            case Expr.And e -> chain(e.operands(), " and ");
            case Expr.Or e -> chain(e.operands(), " or ");
            case Expr.Not e -> "(not " + print(e.operand()) + ")";
            case Expr.Is e -> infix(e.operand(), "is", flag(e.negated(), "not ") + words(e.kind()));
            case Expr.IsDistinct e ->
                    infix(
                            e.left(),
                            "is " + flag(e.negated(), "not ") + "distinct from",
                            print(e.right()));
            case Expr.Between e ->
                    infix(
                            e.operand(),
                            flag(e.negated(), "not ")
                                    + "between"
                                    + flag(e.symmetric(), " symmetric"),
                            print(e.low()) + " and " + print(e.high()));
            case Expr.InList e ->
                    infix(e.operand(), flag(e.negated(), "not ") + "in", tuple(e.items()));
            case Expr.ArrayComparison e ->
                    infix(
                            e.left(),
                            e.operator(),
                            (e.all() ? "all (" : "any (") + print(e.array()) + ")");
            case Expr.SubqueryComparison e ->
                    infix(
                            e.left(),
                            e.operator(),
                            (e.all() ? "all " : "any ") + subquery(e.query()));
            case Expr.ScalarSubquery e -> subquery(e.query());
            case Expr.Exists e -> "exists " + subquery(e.query());
            case Expr.ArraySubquery e -> "array" + subquery(e.query());
            case Expr.ArrayConstructor e -> "array[" + all("", e.elements()) + "]";
            case Expr.Row e -> "row" + tuple(e.fields());
            case Expr.Grouping e -> "grouping" + tuple(e.keys());
            case Expr.GroupingSet e -> groupingSet(e);
            case Expr.Cast e -> "cast(" + print(e.operand()) + " as " + type(e.type()) + ")";
            case Expr.NamedArgument e -> Identifiers.quote(e.name()) + " => " + print(e.value());
            case Expr.Collate e -> infix(e.operand(), "collate", name(e.collation()));
            case Expr.Case e -> choice(e);
            case Expr.Conditional e -> e.kind() + tuple(e.arguments());
            case Expr.SessionValue e ->
                    e.kind() + flag(e.precision() != null, "(" + e.precision() + ")");
            case Expr.FunctionCall e -> call(e);
        };
    }

    static String all(String keyword, List<Expr> exprs) {
        return list(keyword, exprs, ExprPrinter::print);
    }

    static String tuple(List<Expr> exprs) {
        return chain(exprs, ", ");
    }

    static String name(QualifiedName name) {
        return name.parts().stream().map(Identifiers::quote).collect(Collectors.joining("."));
    }

    static String orderBy(List<SortKey> keys) {
        return list(
                " order by ",
                keys,
                key -> print(key.expr()) + direction(key.descending(), key.nullsFirst()));
    }

    static String direction(boolean descending, boolean nullsFirst) {
        return flag(descending, " desc") + (nullsFirst ? " nulls first" : " nulls last");
    }

    static String window(Window window) {
        return switch (window) {
            case Window.Named named -> Identifiers.quote(named.name());
            case Window.Specification w ->
                    "("
                            + clause("", w.base(), Identifiers::quote)
                            + all(" partition by ", w.partitionBy())
                            + orderBy(w.orderBy())
                            + clause(" ", w.frame(), ExprPrinter::frame)
                            + ")";
        };
    }

    static String type(TypeName type) {
        String modifiers =
                list("(", type.modifiers(), Object::toString)
                        + flag(!type.modifiers().isEmpty(), ")");
        boolean interval = type.name().toString().equals("pg_catalog.interval");
        return (interval
                        ? "interval" + clause(" ", type.intervalFields(), fields -> fields)
                        : name(type.name()))
                + modifiers
                + flag(type.array(), "[]");
    }

    private static String frame(Window.Frame frame) {
        return words(frame.unit())
                + " between "
                + bound(frame.start())
                + " and "
                + bound(frame.end())
                + " exclude "
                + words(frame.exclusion());
    }

    private static String bound(Window.Bound bound) {
        return clause("", bound.offset()) + " " + words(bound.kind());
    }

    private static String call(Expr.FunctionCall call) {
        String arguments =
                flag(call.star(), "*")
                        + all(flag(call.distinct(), "distinct "), call.arguments())
                        + orderBy(call.orderBy());
        String filter =
                clause(" filter (where ", call.filter(), condition -> print(condition) + ")");
        return name(call.name())
                + "("
                + arguments
                + ")"
                + filter
                + clause(" over ", call.over(), ExprPrinter::window);
    }

    private static String groupingSet(Expr.GroupingSet set) {
        String elements =
                set.elements().stream()
                        .map(each ->
                                each instanceof Expr.Row row ? tuple(row.fields()) : print(each))
                        .collect(Collectors.joining(", "));
        return switch (set.kind()) {
            case DISTINCT -> "distinct " + elements;
            case SETS -> "grouping sets (" + elements + ")";
            case ROLLUP, CUBE -> set.kind() + " (" + elements + ")";
        };
    }

    private static String choice(Expr.Case choice) {
        var text = new StringBuilder("case" + clause(" ", choice.operand()));
        for (Expr.When branch : choice.branches()) {
            text.append(clause(" when ", branch.condition()))
                    .append(clause(" then ", branch.result()));
        }
        return text + clause(" else ", choice.otherwise()) + " end";
    }

    private static String container(Expr expr) {
        boolean selection =
                expr instanceof Expr.Subscript
                        || expr instanceof Expr.Slice
                        || expr instanceof Expr.FieldAccess;
        return selection ? print(expr) : "(" + print(expr) + ")";
    }

    private static String container(Expr expr, boolean enclosed) {
        return enclosed ? "(" + print(expr) + ")" : container(expr);
    }

    private static String infix(Expr left, String operator, String right) {
        return "(" + print(left) + " " + spelled(operator) + " " + right + ")";
    }

    private static String spelled(String operator) {
        return operator.contains(".") ? "operator(" + operator + ")" : operator;
    }

    private static String chain(List<Expr> operands, String separator) {
        return operands.stream()
                .map(ExprPrinter::print)
                .collect(Collectors.joining(separator, "(", ")"));
    }

    private static String qualifier(List<String> parts) {
        return parts.stream()
                .map(part -> Identifiers.quote(part) + ".")
                .collect(Collectors.joining());
    }

    private static String number(String text) {
        return text.startsWith("-") ? "(" + text + ")" : text;
    }
}
