package io.capstan.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Walks expressions. A subquery has a scope of its own, so no method here enters one.
public final class Exprs {
    private Exprs() {}

    /// The leftmost position of an expression, where errors about its type point.
    public static int start(Expr expr) {
        List<Expr> children = children(expr);
        return children.isEmpty()
                ? expr.position()
                : Math.min(expr.position(), start(children.getFirst()));
    }

    /// Visits an expression and then everything in it.
    public static void forEach(Expr expr, Consumer<Expr> visitor) {
        visitor.accept(expr);
        for (Expr child : children(expr)) {
            forEach(child, visitor);
        }
    }

    /// The direct operands of an expression.
    public static List<Expr> children(Expr expr) {
        return switch (expr) {
            case Expr.NullLiteral _,
                    Expr.BooleanLiteral _,
                    Expr.IntegerLiteral _,
                    Expr.DecimalLiteral _,
                    Expr.StringLiteral _,
                    Expr.Parameter _,
                    Expr.Default _,
                    Expr.ColumnRef _,
                    Expr.Star _,
                    Expr.SessionValue _,
                    Expr.ScalarSubquery _,
                    Expr.Exists _,
                    Expr.ArraySubquery _ ->
                    List.of();
            case Expr.FieldAccess access -> List.of(access.row());
            case Expr.Subscript subscript -> List.of(subscript.container(), subscript.index());
            case Expr.Slice slice ->
                    Stream.of(slice.array(), slice.lower(), slice.upper())
                            .filter(Objects::nonNull)
                            .toList();
            case Expr.Unary unary -> List.of(unary.operand());
            case Expr.Binary binary -> List.of(binary.left(), binary.right());
            case Expr.And and -> and.operands();
            case Expr.Or or -> or.operands();
            case Expr.Not not -> List.of(not.operand());
            case Expr.Is is -> List.of(is.operand());
            case Expr.IsDistinct distinct -> List.of(distinct.left(), distinct.right());
            case Expr.Between between -> List.of(between.operand(), between.low(), between.high());
            case Expr.InList in ->
                    Stream.concat(Stream.of(in.operand()), in.items().stream()).toList();
            case Expr.ArrayComparison comparison -> List.of(comparison.left(), comparison.array());
            case Expr.SubqueryComparison comparison -> List.of(comparison.left());
            case Expr.ArrayConstructor array -> array.elements();
            case Expr.Row row -> row.fields();
            case Expr.GroupingSet set -> set.elements();
            case Expr.Grouping grouping -> grouping.keys();
            case Expr.Cast cast -> List.of(cast.operand());
            case Expr.NamedArgument named -> List.of(named.value());
            case Expr.Collate collate -> List.of(collate.operand());
            case Expr.Conditional conditional -> conditional.arguments();
            case Expr.Case choice -> caseChildren(choice);
            case Expr.FunctionCall call -> callChildren(call);
        };
    }

    private static List<Expr> caseChildren(Expr.Case choice) {
        List<Expr> children = new ArrayList<>();
        addIfPresent(children, choice.operand());
        for (Expr.When branch : choice.branches()) {
            children.add(branch.condition());
            children.add(branch.result());
        }
        addIfPresent(children, choice.otherwise());
        return children;
    }

    private static List<Expr> callChildren(Expr.FunctionCall call) {
        List<Expr> children = new ArrayList<>(call.arguments());
        call.orderBy().forEach(key -> children.add(key.expr()));
        addIfPresent(children, call.filter());
        if (call.over() instanceof Window.Specification window) {
            children.addAll(window.partitionBy());
            window.orderBy().forEach(key -> children.add(key.expr()));
            Window.Frame frame = window.frame();
            if (frame != null) {
                addIfPresent(children, frame.start().offset());
                addIfPresent(children, frame.end().offset());
            }
        }
        return children;
    }

    private static void addIfPresent(List<Expr> list, @Nullable Expr expr) {
        if (expr != null) {
            list.add(expr);
        }
    }

    /// Whether it is `*`, `t.*` or `(row).*`, which stand for several values in a list.
    public static boolean isStar(Expr expr) {
        return expr instanceof Expr.Star
                || (expr instanceof Expr.FieldAccess access && access.field() == null);
    }

    public static boolean isSubscript(Expr expr) {
        return expr instanceof Expr.Subscript || expr instanceof Expr.Slice;
    }

    /// Whether it is a subscript of the result of other subscripts, as in `(a[1])[2]`.
    public static boolean startsNewSubscripts(Expr expr) {
        return (expr instanceof Expr.Subscript one && one.afterParenthesis())
                || (expr instanceof Expr.Slice slice && slice.afterParenthesis());
    }
}
