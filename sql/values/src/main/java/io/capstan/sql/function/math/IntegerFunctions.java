package io.capstan.sql.function.math;

import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.number.Integers;
import java.util.List;
import java.util.function.LongBinaryOperator;

/// Integer arithmetic. The result has the type of the wider operand, and overflow is an error.
public final class IntegerFunctions {
    private static final List<SqlType> TYPES = List.of(SqlType.INT4, SqlType.INT8, SqlType.INT2);

    private IntegerFunctions() {}

    public static void register(FunctionRegistry registry) {
        for (SqlType left : TYPES) {
            for (SqlType right : TYPES) registerMixed(registry, left, right);
            registerUnmixed(registry, left);
            registerBitwise(registry, left);
        }
        registry.scalar("to_hex(int4) text", a -> Integer.toHexString(a.int4(0)));
        registry.scalar("to_hex(int8) text", a -> Long.toHexString(a.int8(0)));
    }

    private static void registerMixed(FunctionRegistry registry, SqlType left, SqlType right) {
        SqlType result = left.length() > right.length() ? left : right;
        String types = "(" + left.name() + ", " + right.name() + ") " + result.name();
        registry.binary("+" + types, binary(result, Math::addExact));
        registry.binary("-" + types, binary(result, Math::subtractExact));
        registry.binary("*" + types, binary(result, Math::multiplyExact));
        registry.binary("/" + types, binary(result, (x, y) -> Math.divideExact(x, divisor(y))));
    }

    private static void registerUnmixed(FunctionRegistry registry, SqlType type) {
        FunctionRegistry typed = registry.forTypes(type.name());
        typed.binary("%(T, T) T", (x, y) -> (Long) x % divisor((Long) y));
        typed.scalar("+(T) T", a -> a.value(0));
        typed.scalar("-(T) T", checked(type, (x, _) -> Math.negateExact(x)));
        typed.scalar("abs(T) T", checked(type, (x, _) -> Math.absExact(x)));
        if (type.is(SqlType.INT2)) return;
        typed.scalar("gcd(T, T) T", checked(type, IntegerFunctions::gcd));
        typed.scalar(
                "lcm(T, T) T",
                checked(
                        type,
                        (x, y) ->
                                x == 0 || y == 0
                                        ? 0
                                        : Math.absExact(Math.multiplyExact(x / gcd(x, y), y))));
    }

    private static void registerBitwise(FunctionRegistry registry, SqlType type) {
        FunctionRegistry typed = registry.forTypes(type.name());
        int distanceMask = (type.is(SqlType.INT8) ? Long.SIZE : Integer.SIZE) - 1;
        typed.scalar("&(T, T) T", a -> a.int8(0) & a.int8(1));
        typed.scalar("|(T, T) T", a -> a.int8(0) | a.int8(1));
        typed.scalar("#(T, T) T", a -> a.int8(0) ^ a.int8(1));
        typed.scalar("~(T) T", a -> ~a.int8(0));
        typed.scalar("<<(T, int4) T", a -> wrap(type, a.int8(0) << (a.int4(1) & distanceMask)));
        typed.scalar(">>(T, int4) T", a -> a.int8(0) >> (a.int4(1) & distanceMask));
    }

    private static FunctionBody.Scalar checked(SqlType type, LongBinaryOperator operation) {
        return a -> apply(type, operation, a.int8(0), a.int8(a.count() - 1));
    }

    private static FunctionBody.Binary binary(SqlType type, LongBinaryOperator operation) {
        return (x, y) -> apply(type, operation, (Long) x, (Long) y);
    }

    private static long apply(SqlType type, LongBinaryOperator operation, long x, long y) {
        try {
            long result = operation.applyAsLong(x, y);
            if (result != wrap(type, result)) throw Integers.outOfRange(type.displayName());
            return result;
        } catch (ArithmeticException _) {
            throw Integers.outOfRange(type.displayName());
        }
    }

    private static long wrap(SqlType type, long value) {
        int unusedBits = Long.SIZE - type.length() * Byte.SIZE;
        return (value << unusedBits) >> unusedBits;
    }

    private static long divisor(long value) {
        if (value == 0) throw Integers.divisionByZero();
        return value;
    }

    private static long gcd(long x, long y) {
        return y == 0 ? Math.absExact(x) : gcd(y, x % y);
    }
}
