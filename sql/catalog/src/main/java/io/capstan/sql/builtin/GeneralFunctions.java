package io.capstan.sql.builtin;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Functions about types and NULLs, and random values.
final class GeneralFunctions {
    private GeneralFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry withNulls = registry.acceptingNulls();
        withNulls.stable().scalar("pg_typeof(any) regtype", a -> a.type(0).unsignedOid());
        withNulls.stable().scalar("format_type(oid, int4) text", GeneralFunctions::formatType);
        withNulls.scalar("num_nulls(any...) int4", GeneralFunctions::countNulls);
        withNulls.scalar("num_nonnulls(any...) int4", a -> a.count() - countNulls(a));
        registry.volatileResult()
                .scalar(
                        "random() float8",
                        a ->
                                a.context().seededRandom().hasSeed()
                                        ? a.context().seededRandom().next()
                                        : (double) (a.context().randomLong() >>> 11) * 0x1p-53);
        registry.volatileResult().scalar("setseed(float8) void", GeneralFunctions::setSeed);
        registry.volatileResult().scalar("gen_random_uuid() uuid", a -> randomUuid(a.context()));
        registry.batchable("random", "gen_random_uuid");
        registry.replayableRandom("gen_random_uuid");
    }

    private static @Nullable String formatType(Arguments a) {
        if (a.isNull(0)) return null;
        if (a.int8(0) == 0) return "-";
        return SqlType.byOid(a.int8(0))
                .filter(type -> !type.kind().isLaterBuiltIn())
                .map(type -> a.isNull(1) ? type.displayName() : type.withTypmod(a.int4(1)).format())
                .orElseGet(() -> userTypeName(a.int8(0), a.int4Or(1, -1), a.context()));
    }

    private static String userTypeName(long oid, int typmod, FunctionContext context) {
        String name = context.objectName(TypeKind.REGTYPE, oid);
        if (name.equals(Long.toString(oid))) return "???";
        if (typmod < 0) return name;
        int end = name.endsWith("[]") ? name.length() - "[]".length() : name.length();
        return name.substring(0, end) + "(" + typmod + ")" + name.substring(end);
    }

    private static long countNulls(Arguments a) {
        return IntStream.range(0, a.count()).filter(a::isNull).count();
    }

    /// Version 4, variant 2.
    private static String setSeed(Arguments a) {
        if (!(Math.abs(a.float8(0)) <= 1))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "setseed parameter " + a.formatted(0) + " is out of allowed range [-1,1]");
        a.context().seededRandom().setSeed(a.float8(0));
        return "";
    }

    private static UUID randomUuid(FunctionContext context) {
        return new UUID(
                (context.randomLong() & ~0xf000L) | 0x4000,
                (context.randomLong() >>> 2) | Long.MIN_VALUE);
    }
}
