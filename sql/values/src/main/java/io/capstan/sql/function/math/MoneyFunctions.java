package io.capstan.sql.function.math;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.aggregate.FoldingAggregate;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Integers;
import java.util.List;
import java.util.function.LongSupplier;

/// Arithmetic on `money`. Dividing by an integer cuts off, and a float's product or quotient is
/// rounded.
public final class MoneyFunctions {
    private MoneyFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar(
                "+(money, money) money", a -> exact(() -> Math.addExact(a.int8(0), a.int8(1))));
        registry.scalar(
                "-(money, money) money",
                a -> exact(() -> Math.subtractExact(a.int8(0), a.int8(1))));
        registry.scalar("/(money, money) float8", a -> Floats.divide(a.float8(0), a.float8(1)));
        for (String type : List.of("int2", "int4", "int8", "float4", "float8")) {
            registry.commutative(
                    "*(money, " + type + ") money",
                    a ->
                            a.value(1) instanceof Long factor
                                    ? exact(() -> Math.multiplyExact(a.int8(0), (long) factor))
                                    : rounded(Floats.multiply(a.float8(0), a.float8(1))));
            registry.scalar("/(money, " + type + ") money", MoneyFunctions::quotient);
        }
        registry.scalar("cashlarger(money, money) money", a -> Math.max(a.int8(0), a.int8(1)));
        registry.scalar("cashsmaller(money, money) money", a -> Math.min(a.int8(0), a.int8(1)));
        registry.aggregate(
                "sum(money) money",
                FoldingAggregate.of(
                                Long.class, (sum, a) -> exact(() -> Math.addExact(sum, a.int8(0))))
                        .inRowOrder());
    }

    private static long quotient(Arguments a) {
        if (a.float8(1) == 0) throw Integers.divisionByZero();
        return a.value(1) instanceof Long divisor
                ? exact(() -> Math.divideExact(a.int8(0), divisor))
                : rounded(Floats.divide(a.float8(0), a.float8(1)));
    }

    private static long rounded(double cents) {
        if (!(cents >= -0x1p63 && cents < 0x1p63)) throw outOfRange();
        return (long) Math.rint(cents);
    }

    private static long exact(LongSupplier cents) {
        try {
            return cents.getAsLong();
        } catch (ArithmeticException _) {
            throw outOfRange();
        }
    }

    private static SqlException outOfRange() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "money out of range");
    }
}
