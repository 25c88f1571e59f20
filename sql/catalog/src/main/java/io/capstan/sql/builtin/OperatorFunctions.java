package io.capstan.sql.builtin;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Locale;

/// The names of the functions behind PostgreSQL's commonest operators, such as `int4pl`.
/// Definitions of aggregates and operators refer to them.
final class OperatorFunctions {
    private static final List<String> COMPARISONS =
            List.of("eq =", "ne <>", "lt <", "le <=", "gt >", "ge >=");
    private static final List<String> ARITHMETIC = List.of("pl +", "mi -", "mul *", "div /");

    private OperatorFunctions() {}

    /// `operators` has the built-in operators.
    static FunctionCatalog addedTo(FunctionCatalog operators) {
        return operators.with(registry -> register(registry, operators));
    }

    private static void register(FunctionRegistry registry, FunctionCatalog operators) {
        for (String type : List.of("int2", "int4", "int8", "float4", "float8")) {
            add(registry, operators, type, type, COMPARISONS);
            add(registry, operators, type, type, ARITHMETIC);
            addExtremes(registry, type, type);
        }
        for (String type : List.of("numeric", "date", "timestamp", "interval", "uuid"))
            add(registry, operators, type + "_", type, COMPARISONS);
        for (String type : List.of("numeric", "text", "date", "timestamp"))
            addExtremes(registry, type + "_", type);
        add(registry, operators, "bool", "bool", COMPARISONS);
        add(
                registry,
                operators,
                "text",
                "text",
                List.of(
                        "eq =", "ne <>", "_lt <", "_le <=", "_gt >", "_ge >=", "cat ||",
                        "like ~~"));
        add(
                registry,
                operators,
                "numeric_",
                "numeric",
                List.of("add +", "sub -", "mul *", "div /"));
        add(registry, operators, "interval_", "interval", List.of("pl +", "mi -"));
        add(registry, operators, "jsonb_", "jsonb", List.of("concat ||"));
    }

    private static void add(
            FunctionRegistry registry,
            FunctionCatalog operators,
            String prefix,
            String typeName,
            List<String> suffixes) {
        SqlType type = TypeNames.find(typeName).orElseThrow();
        for (String entry : suffixes) {
            String[] parts = entry.split(" ", 2);
            ResolvedCall operator = operators.operator(parts[1], type, type);
            registry.scalar(
                    String.format(
                            Locale.ROOT,
                            "%s%s(%s, %s) %s",
                            prefix,
                            parts[0],
                            typeName,
                            typeName,
                            operator.resultType().name()),
                    a -> operator.invoke(a.context(), a.all()));
        }
    }

    /// Of two equal values, such as 0 and -0, they return the second.
    private static void addExtremes(FunctionRegistry registry, String prefix, String type) {
        String types = String.format(Locale.ROOT, "(%s, %s) %s", type, type, type);
        registry.scalar(
                prefix + "larger" + types,
                a -> a.value(Values.compare(a.type(0), a.value(0), a.value(1)) > 0 ? 0 : 1));
        registry.scalar(
                prefix + "smaller" + types,
                a -> a.value(Values.compare(a.type(0), a.value(0), a.value(1)) < 0 ? 0 : 1));
    }
}
