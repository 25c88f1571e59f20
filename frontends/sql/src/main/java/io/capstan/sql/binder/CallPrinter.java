package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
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
        out.write(name(call) + (call.distinct() ? "(DISTINCT " : "(") + (call.star() ? "*" : ""));
        out.list(
                IntStream.range(0, types.size()).boxed().toList(),
                ", ",
                i -> argument(call.arguments().get(i), types.get(i)));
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

    /// The bound call knows the schema of a user's function.
    private String name(Expr.FunctionCall call) {
        String own = Identifiers.quote(call.name().name());
        Expression value = queries.meaning.values.get(call);
        String bound = value == null ? "" : value.sql();
        int end = bound.indexOf("." + own + "(");
        if (end > 0 && bound.lastIndexOf('(', end) < 0) return bound.substring(0, end + 1) + own;
        String schema = call.name().schema();
        // A call that gives a set has no bound value.
        if (schema == null && queries.names.functions().kindOf(call.name().name()).isEmpty())
            return queries.names.routines(null, call.name().name()).stream()
                    .flatMap(List::stream)
                    .findFirst()
                    .map(routine -> routine.identity().sqlName())
                    .orElse(own);
        return schema == null || schema.equals("pg_catalog")
                ? own
                : Identifiers.quote(schema) + "." + own;
    }

    private void argument(Expr argument, SqlType type) {
        if (!(argument instanceof Expr.NamedArgument named)) {
            expressions.converted(argument, type).write();
            return;
        }
        queries.out.write(Identifiers.quote(named.name()) + " => ");
        expressions.of(named.value()).write();
    }

    /// Those of the arguments themselves where the function cannot be found again.
    private List<SqlType> argumentTypes(Expr.FunctionCall call) {
        List<SqlType> given = call.arguments().stream().map(expressions::type).toList();
        if (call.withinGroup() && call.name().name().startsWith("percentile_"))
            return given.stream()
                    .map(type -> type.isArray() ? SqlType.FLOAT8.array() : SqlType.FLOAT8)
                    .toList();
        try {
            List<SqlType> wanted =
                    queries.meaning.values.get(call) instanceof Call bound
                            ? bound.function().argumentTypes()
                            : queries.names
                                    .functions()
                                    .function(call.name().name(), given)
                                    .argumentTypes();
            return wanted.size() < given.size() ? given : wanted.subList(0, given.size());
        } catch (SqlException _) {
            return given;
        }
    }

    /// `#n` stands for an argument.
    private boolean writeKeywordForm(Expr.FunctionCall call, List<SqlType> types) {
        List<Expr> arguments = call.arguments();
        if (!"pg_catalog".equals(call.name().schema()) || isWritten(call.position(), "pg_catalog"))
            return false;
        String form =
                switch (call.name().name() + "/" + arguments.size()) {
                    case "extract/2" -> "EXTRACT(" + field(arguments.getFirst()) + " FROM #1)";
                    case "timezone/2" -> "(#1 AT TIME ZONE #0)";
                    case "position/2" -> "POSITION((#1) IN (#0))";
                    case "overlaps/4" -> "((#0, #1) OVERLAPS (#2, #3))";
                    case "substring/2" ->
                            followsComma(arguments.get(1)) ? "" : "SUBSTRING(#0 FROM #1)";
                    case "substring/3" ->
                            followsComma(arguments.get(1))
                                    ? ""
                                    : expressions.type(arguments.get(1)).category() == 'N'
                                            ? "SUBSTRING(#0 FROM #1 FOR #2)"
                                            : "SUBSTRING(#0 SIMILAR #1 ESCAPE #2)";
                    case "overlay/3" -> "OVERLAY(#0 PLACING #1 FROM #2)";
                    case "overlay/4" -> "OVERLAY(#0 PLACING #1 FROM #2 FOR #3)";
                    case "normalize/1" -> "NORMALIZE(#0)";
                    case "normalize/2" -> "NORMALIZE(#0, " + field(arguments.getLast()) + ")";
                    case "is_normalized/1" -> "(#0 IS NORMALIZED)";
                    case "is_normalized/2" ->
                            "(#0 IS " + field(arguments.getLast()) + " NORMALIZED)";
                    case "btrim/1" -> "TRIM(BOTH FROM #0)";
                    case "btrim/2" -> "TRIM(BOTH #1 FROM #0)";
                    case "ltrim/1" -> "TRIM(LEADING FROM #0)";
                    case "ltrim/2" -> "TRIM(LEADING #1 FROM #0)";
                    case "rtrim/1" -> "TRIM(TRAILING FROM #0)";
                    case "rtrim/2" -> "TRIM(TRAILING #1 FROM #0)";
                    default -> "";
                };
        String[] parts = form.split("#", -1);
        queries.out.write(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            int index = parts[i].charAt(0) - '0';
            PrintedExpression argument = expressions.typed(arguments.get(index), types.get(index));
            if (call.name().name().equals("timezone"))
                expressions.operand(argument, PrintedExpression.Shape.OTHER, "", true);
            else argument.write();
            queries.out.write(parts[i].substring(1));
        }
        return !form.isEmpty();
    }

    private static String field(Expr field) {
        if (field instanceof Expr.StringLiteral(String name, _) && name.matches("[A-Za-z_]+"))
            return name;
        throw QueryMeaning.unprintable(field);
    }

    private boolean isWritten(int position, String word) {
        return queries.source.regionMatches(true, offset(position), word, 0, word.length());
    }

    private boolean followsComma(Expr argument) {
        return queries.source.substring(0, offset(Exprs.start(argument))).matches("(?s).*,[\\s(]*");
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
                            queries.out.write(QueryPrinter.direction(key));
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
        bound(frame.unit() + " BETWEEN ", frame.start());
        bound(" AND ", frame.end());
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
