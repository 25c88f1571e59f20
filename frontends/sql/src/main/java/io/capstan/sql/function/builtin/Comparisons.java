package io.capstan.sql.function.builtin;

import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.function.IntPredicate;

/// The six comparison operators. Types that are missing here, such as `varchar`, reach one of them
/// by an implicit cast.
final class Comparisons {
    /// The types of one family are compared with each other without casts.
    private static final List<String> FAMILIES =
            List.of(
                    "int4 int8 int2",
                    "text name",
                    "float8 float4",
                    "numeric",
                    "bool",
                    "bpchar",
                    "char",
                    "bytea",
                    "date",
                    "time",
                    "timestamp",
                    "timestamptz",
                    "interval",
                    "uuid",
                    "jsonb",
                    "oid",
                    "anyarray",
                    "record");

    private Comparisons() {}

    static void register(FunctionRegistry registry) {
        register(registry, "=", order -> order == 0);
        register(registry, "<>", order -> order != 0);
        register(registry, "<", order -> order < 0);
        register(registry, "<=", order -> order <= 0);
        register(registry, ">", order -> order > 0);
        register(registry, ">=", order -> order >= 0);
        registry.scalar("=(xid, xid) bool", a -> a.int8(0) == a.int8(1));
    }

    private static void register(FunctionRegistry registry, String symbol, IntPredicate holds) {
        FunctionBody.Scalar body =
                a -> holds.test(Values.compare(a.type(0), a.value(0), a.value(1)));
        for (String family : FAMILIES) {
            String[] types = family.split(" ", -1);
            for (String left : types) {
                for (String right : types)
                    registry.scalar(symbol + "(" + left + ", " + right + ") bool", body);
            }
        }
    }
}
