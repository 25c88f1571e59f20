package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import java.util.List;
import java.util.TreeMap;

/// Puts the arguments of a call such as `make_interval(days => 3)` into their positions. As in
/// PostgreSQL, only a few built-in functions have named parameters.
final class NamedArguments {
    private NamedArguments() {}

    static List<Expr> inOrder(Expr.FunctionCall call) {
        List<String> names = parametersOf(call.name().name());
        if (names.isEmpty()) {
            return call.arguments();
        }
        var byPosition = new TreeMap<Integer, Expr>();
        boolean afterName = false;
        for (Expr argument : call.arguments()) {
            if (argument instanceof Expr.NamedArgument(String name, Expr value, _)) {
                afterName = true;
                if (!names.contains(name) || byPosition.put(names.indexOf(name), value) != null) {
                    throw mismatch(call, names);
                }
            } else if (afterName) {
                throw new SqlException(
                                SqlState.SYNTAX_ERROR,
                                "positional argument cannot follow named argument")
                        .at(Exprs.start(argument));
            } else {
                byPosition.put(byPosition.size(), argument);
            }
        }
        for (int i = 0; afterName && i < byPosition.lastKey(); i++) {
            byPosition.computeIfAbsent(i, _ -> omitted(call, names));
        }
        return List.copyOf(byPosition.values());
    }

    private static List<String> parametersOf(String function) {
        if (function.startsWith("jsonb_path_")) return List.of("target", "path", "vars", "silent");
        return switch (function) {
            case "make_interval" ->
                    List.of("years", "months", "weeks", "days", "hours", "mins", "secs");
            case "make_date" -> List.of("year", "month", "day");
            case "make_time" -> List.of("hour", "min", "sec");
            case "make_timestamp", "make_timestamptz" ->
                    List.of("year", "month", "mday", "hour", "min", "sec", "timezone");
            case "jsonb_set" -> List.of("jsonb_in", "path", "replacement", "create_if_missing");
            case "jsonb_set_lax" ->
                    List.of(
                            "jsonb_in",
                            "path",
                            "replacement",
                            "create_if_missing",
                            "null_value_treatment");
            case "parse_ident" -> List.of("str", "strict");
            case "jsonb_insert" -> List.of("jsonb_in", "path", "replacement", "insert_after");
            default -> List.of();
        };
    }

    /// Only these functions have an optional parameter before their last one.
    private static Expr omitted(Expr.FunctionCall call, List<String> names) {
        if (names.contains("null_value_treatment"))
            return new Expr.StringLiteral("true", call.position());
        if (names.contains("vars")) return new Expr.StringLiteral("{}", call.position());
        if (!call.name().name().equals("make_interval")) {
            throw mismatch(call, names);
        }
        return new Expr.IntegerLiteral(0, call.position());
    }

    private static SqlException mismatch(Expr.FunctionCall call, List<String> names) {
        return SqlErrors.of(
                        SqlState.UNDEFINED_FUNCTION,
                        "function %s does not exist with these named arguments",
                        call.name())
                .withHint("Its parameters are " + String.join(", ", names) + ".");
    }
}
