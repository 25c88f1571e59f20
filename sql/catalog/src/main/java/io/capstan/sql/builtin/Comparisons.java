package io.capstan.sql.builtin;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.Tids;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.number.Numerics;
import java.util.List;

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
                    "tid",
                    "date",
                    "time",
                    "timestamp",
                    "timestamptz",
                    "interval",
                    "timetz",
                    "money",
                    "pg_lsn",
                    "bit",
                    "varbit",
                    "inet",
                    "macaddr",
                    "macaddr8",
                    "anyrange",
                    "anymultirange",
                    "uuid",
                    "jsonb",
                    "tsvector",
                    "tsquery",
                    "oid",
                    "anyenum",
                    "anyarray",
                    "record");

    /// The results of a comparison, as bits.
    private static final int LESS = 1;

    private static final int EQUAL = 2;
    private static final int GREATER = 4;

    private Comparisons() {}

    static void register(FunctionRegistry registry) {
        register(registry, FAMILIES);
        registry.forTypes("xid", "int4").scalar("=(xid, T) bool", a -> a.int8(0) == a.int8(1));
        registry.forTypes("xid", "int4").scalar("<>(xid, T) bool", a -> a.int8(0) != a.int8(1));
    }

    static void register(FunctionRegistry registry, List<String> families) {
        register(registry, families, "=", EQUAL);
        register(registry, families, "<>", LESS | GREATER);
        register(registry, families, "<", LESS);
        register(registry, families, "<=", LESS | EQUAL);
        register(registry, families, ">", GREATER);
        register(registry, families, ">=", GREATER | EQUAL);
    }

    private static void register(
            FunctionRegistry registry, List<String> families, String symbol, int accepted) {
        for (String family : families) {
            String[] types = family.split(" ", -1);
            FunctionBody.Scalar body = body(types[0], accepted);
            for (String left : types) {
                for (String right : types)
                    registry.scalar(symbol + "(" + left + ", " + right + ") bool", body);
            }
        }
    }

    /// The most common families need not look at their type for each row.
    private static FunctionBody.Scalar body(String family, int accepted) {
        return switch (family) {
            case "int4", "date", "timestamp", "timestamptz" ->
                    (FunctionBody.Binary)
                            (a, b) -> isAmong(accepted, Long.compare((Long) a, (Long) b));
            case "numeric" ->
                    (FunctionBody.Binary)
                            (a, b) -> isAmong(accepted, Numerics.compare((Number) a, (Number) b));
            case "text" ->
                    (FunctionBody.Binary)
                            (a, b) -> isAmong(accepted, Texts.compare((String) a, (String) b));
            case "tid" -> a -> holdsForTids(accepted, a.bytes(0), a.bytes(1));
            default -> a -> isAmong(accepted, Values.compare(a.type(0), a.value(0), a.value(1)));
        };
    }

    private static boolean holdsForTids(int accepted, Bytes a, Bytes b) {
        return switch (accepted) {
            case LESS -> Tids.isBefore(a, b);
            case GREATER -> Tids.isBefore(b, a);
            case LESS | EQUAL -> !Tids.isBefore(b, a);
            case GREATER | EQUAL -> !Tids.isBefore(a, b);
            default -> Tids.areEqual(a, b) == (accepted == EQUAL);
        };
    }

    private static boolean isAmong(int accepted, int order) {
        return (accepted & (order < 0 ? LESS : order == 0 ? EQUAL : GREATER)) != 0;
    }
}
