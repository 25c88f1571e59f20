package io.capstan.sql.binder;

import io.capstan.sql.expression.KeywordForm;
import io.capstan.sql.function.RoutineMatch;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Prints function calls and their windows, for an [ExpressionPrinter].
record CallPrinter(QueryPrinter queries, ExpressionPrinter expressions) {
    void call(Expr.FunctionCall call) {
        DefinitionLayout out = queries.out;
        List<SqlType> types = argumentTypes(call);
        if (writeKeywordForm(call, types)) return;
        boolean zipsArrays = call.name().name().equals("unnest") && types.size() > 1;
        out.write(
                (zipsArrays ? "UNNEST" : name(call))
                        + (call.distinct() ? "(DISTINCT " : "(")
                        + (call.star() ? "*" : ""));
        out.list(arguments(call, types), ", ", PrintedExpression::write);
        if (!call.orderBy().isEmpty())
            order(call.withinGroup() ? ") WITHIN GROUP (ORDER BY " : " ORDER BY ", call.orderBy());
        out.write(")");
        if (call.filter() != null)
            expressions
                    .enclosed(
                            " FILTER (WHERE ",
                            List.of(expressions.typed(call.filter(), SqlType.BOOL)),
                            ")")
                    .write();
        if (call.over() instanceof Window.Named named)
            out.write(" OVER " + Identifiers.quote(named.name()));
        if (call.over() instanceof Window.Specification window) {
            out.write(" OVER ");
            window(window);
        }
    }

    /// A user's function is named with its schema.
    private String name(Expr.FunctionCall call) {
        QueryMeaning.Callee callee = queries.meaning.callees.get(call);
        if (callee != null && callee.match() != null)
            return callee.match().routine().identity().sqlName();
        String ofCast = LaterBuiltIns.hasType(call.name().name()) ? "pg_catalog." : "";
        return (callee == null ? ofCast : callee.function().builtInPrefix())
                + Identifiers.quote(call.name().name());
    }

    /// The last arguments of a user's variadic function are shown as the array that it gets.
    private List<PrintedExpression> arguments(Expr.FunctionCall call, List<SqlType> types) {
        QueryMeaning.Callee callee = queries.meaning.callees.get(call);
        RoutineMatch match = callee == null ? null : callee.match();
        List<PrintedExpression> single = new ArrayList<>();
        List<PrintedExpression> elements = new ArrayList<>();
        for (int i = 0; i < types.size(); i++)
            (match != null && match.isElement(i) ? elements : single)
                    .add(argument(call.arguments().get(i), types.get(i)));
        if (!elements.isEmpty()) single.add(expressions.enclosed("VARIADIC ARRAY[", elements, "]"));
        return single;
    }

    private PrintedExpression argument(Expr argument, SqlType type) {
        return argument instanceof Expr.NamedArgument named
                ? expressions.enclosed(
                        named.isVariadicMark()
                                ? "VARIADIC "
                                : Identifiers.quote(named.name()) + " => ",
                        List.of(argument(named.value(), type)),
                        "")
                : expressions.converted(argument, type);
    }

    /// Those of the arguments themselves where the parameters are not known.
    private List<SqlType> argumentTypes(Expr.FunctionCall call) {
        List<SqlType> given = call.arguments().stream().map(expressions::type).toList();
        if (call.withinGroup() && call.name().name().startsWith("percentile_"))
            return given.stream()
                    .map(type -> type.isArray() ? SqlType.FLOAT8.array() : SqlType.FLOAT8)
                    .toList();
        QueryMeaning.Callee callee = queries.meaning.callees.get(call);
        if (callee == null) return given;
        List<SqlType> wanted = callee.function().argumentTypes();
        RoutineMatch match = callee.match();
        if (match != null)
            return IntStream.range(0, given.size())
                    .mapToObj(i ->
                            match.isElement(i)
                                    ? wanted.getLast().element()
                                    : wanted.get(match.positions().get(i)))
                    .toList();
        boolean hasNames =
                call.arguments().stream()
                        .anyMatch(each ->
                                each instanceof Expr.NamedArgument named
                                        && !named.isVariadicMark());
        return hasNames || wanted.size() < given.size() ? given : wanted.subList(0, given.size());
    }

    private boolean writeKeywordForm(Expr.FunctionCall call, List<SqlType> types) {
        List<Expr> arguments = call.arguments();
        if (!"pg_catalog".equals(call.name().schema()) || isWritten(call.position(), "pg_catalog"))
            return false;
        KeywordForm form =
                KeywordForm.of(
                                call.name().name(),
                                types,
                                i ->
                                        arguments.get(i) instanceof Expr.StringLiteral literal
                                                ? literal.value()
                                                : "")
                        .orElse(null);
        if (form == null) return false;
        form.write(
                queries.out::write,
                index -> {
                    PrintedExpression argument =
                            expressions.typed(arguments.get(index), types.get(index));
                    if (call.name().name().equals("timezone"))
                        expressions.operand(argument, PrintedExpression.Shape.OTHER, "", true);
                    else argument.write();
                });
        return true;
    }

    private boolean isWritten(int position, String word) {
        return queries.source.regionMatches(true, offset(position), word, 0, word.length());
    }

    private int offset(int position) {
        return queries.source.offsetByCodePoints(0, position - 1);
    }

    private void order(String keyword, List<SortKey> keys) {
        queries.out
                .write(keyword)
                .list(
                        keys,
                        ", ",
                        key -> {
                            expressions.sortKey(expressions.typed(key.expr(), SqlType.TEXT));
                            queries.out.write(ClausePrinter.direction(key));
                        });
    }

    void window(Window.Specification window) {
        List<Runnable> parts = new ArrayList<>();
        DefinitionLayout out = queries.out;
        String base = window.base();
        Window.Frame frame = window.frame();
        if (base != null) parts.add(() -> out.write(Identifiers.quote(base)));
        if (!window.partitionBy().isEmpty())
            parts.add(() ->
                    out.write("PARTITION BY ")
                            .list(
                                    window.partitionBy(),
                                    ", ",
                                    key ->
                                            expressions.sortKey(
                                                    expressions.typed(key, SqlType.TEXT))));
        if (!window.orderBy().isEmpty()) parts.add(() -> order("ORDER BY ", window.orderBy()));
        if (frame != null) parts.add(() -> frame(frame));
        out.write("(").list(parts, " ", Runnable::run);
        out.write(")");
    }

    private void frame(Window.Frame frame) {
        bound(frame.unit() + (frame.between() ? " BETWEEN " : " "), frame.start());
        if (frame.between()) bound(" AND ", frame.end());
        if (frame.exclusion() != Window.Exclusion.NO_OTHERS)
            queries.out.write(" EXCLUDE " + QueryPrinter.words(frame.exclusion()));
    }

    private void bound(String before, Window.Bound bound) {
        queries.out.write(before);
        if (bound.offset() != null)
            expressions.enclosed("", List.of(expressions.of(bound.offset())), " ").write();
        queries.out.write(QueryPrinter.words(bound.kind()));
    }
}
