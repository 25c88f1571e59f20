package io.capstan.sql.function.math;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.number.Powers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/// Operators and functions of `numeric`. Register them after those of the other number types, whose
/// second names are also given here.
public final class NumericFunctions {
    /// The next factorial has more digits than a `numeric`.
    private static final int MAX_FACTORIAL = 32_177;

    private NumericFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.binary(
                "+(numeric, numeric) numeric", (x, y) -> Numerics.add((Number) x, (Number) y));
        registry.binary(
                "-(numeric, numeric) numeric", (x, y) -> Numerics.subtract((Number) x, (Number) y));
        registry.binary(
                "*(numeric, numeric) numeric", (x, y) -> Numerics.multiply((Number) x, (Number) y));
        binary(registry, "/", Numerics::divide);
        binary(registry, "%", Numerics::remainder);
        binary(registry, "div", Numerics::divideToInteger);
        binary(registry, "gcd", (x, y) -> commonFactor(x, y, false));
        binary(registry, "lcm", (x, y) -> commonFactor(x, y, true));
        unary(registry, "+", x -> x);
        unary(registry, "-", Numerics::negate);
        unary(registry, "abs", x -> Numerics.signum(x) < 0 ? Numerics.negate(x) : x);
        unary(
                registry,
                "sign",
                x -> Numerics.isNaN(x) ? x : BigDecimal.valueOf(Numerics.signum(x)));
        registry.scalar("factorial(int8) numeric", a -> factorial(a.int8(0), a.context()));
        registry.forTypes("numeric", "float8")
                .scalar(
                        "width_bucket(T, T, T, int4) int4",
                        a ->
                                bucket(
                                        Numerics.of(a.number(0)),
                                        Numerics.of(a.number(1)),
                                        Numerics.of(a.number(2)),
                                        a.int8(3)));
        registry.alias("mod", "%");
        registry.alias("@", "abs");
        registerRounding(registry);
        registerPowers(registry);
    }

    private static void registerRounding(FunctionRegistry registry) {
        unary(registry, "ceil", x -> Numerics.round(x, 0, RoundingMode.CEILING));
        unary(registry, "floor", x -> Numerics.round(x, 0, RoundingMode.FLOOR));
        unary(
                registry,
                "trim_scale",
                x -> ifFinite(x, finite -> Numerics.check(finite.stripTrailingZeros())));
        registry.scalar(
                "round(numeric, int4?) numeric",
                a -> Numerics.round(a.number(0), a.int4Or(1, 0), RoundingMode.HALF_UP));
        registry.scalar(
                "trunc(numeric, int4?) numeric",
                a -> Numerics.round(a.number(0), a.int4Or(1, 0), RoundingMode.DOWN));
        registry.scalar(
                "scale(numeric) int4",
                a -> a.value(0) instanceof BigDecimal x ? (long) x.scale() : null);
        registry.scalar(
                "min_scale(numeric) int4",
                a ->
                        a.value(0) instanceof BigDecimal x
                                ? Math.max(0L, x.stripTrailingZeros().scale())
                                : null);
        registry.alias("ceiling", "ceil");
    }

    private static void registerPowers(FunctionRegistry registry) {
        unary(registry, "sqrt", x -> ifFinite(DomainChecks.ofRoot(x), Powers::sqrt));
        unary(
                registry,
                "exp",
                x ->
                        x.equals(Double.NEGATIVE_INFINITY)
                                ? BigDecimal.ZERO
                                : ifFinite(x, Powers::exp));
        unary(registry, "ln", x -> ifFinite(DomainChecks.ofLogarithm(x), Powers::ln));
        unary(registry, "log10", x -> log(BigDecimal.TEN, x));
        binary(registry, "log", NumericFunctions::log);
        binary(registry, "power", NumericFunctions::power);
        registry.alias("log", "log10");
        registry.alias("pow", "power");
        registry.alias("^", "power");
    }

    private static Number log(Number base, Number x) {
        if (Numerics.isNaN(base) || Numerics.isNaN(x)) return Double.NaN;
        DomainChecks.ofLogarithm(base);
        if (DomainChecks.ofLogarithm(x) instanceof BigDecimal finite)
            return base instanceof BigDecimal finiteBase
                    ? Powers.log(finiteBase, finite)
                    : BigDecimal.ZERO;
        return base instanceof BigDecimal ? x : Double.NaN;
    }

    private static Number power(Number base, Number exponent) {
        if (!(base instanceof BigDecimal x && exponent instanceof BigDecimal y))
            return Numerics.of(FloatFunctions.power(base.doubleValue(), exponent.doubleValue()));
        DomainChecks.checkPower(x, y, Powers.isInteger(y));
        return Powers.power(x, y);
    }

    private static BigDecimal factorial(long n, FunctionContext context) {
        if (n < 0)
            throw new SqlException(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                    "factorial of a negative number is undefined");
        if (n > MAX_FACTORIAL) throw Numerics.overflow();
        BigInteger product = BigInteger.ONE;
        for (long i = 2; i <= n; i++) {
            context.checkInterrupt();
            product = product.multiply(BigInteger.valueOf(i));
        }
        return new BigDecimal(product);
    }

    private static long bucket(Number x, Number from, Number to, long count) {
        Number width = Numerics.subtract(to, from);
        int direction = Numerics.signum(width);
        if (count <= 0 || direction == 0 || !(width instanceof BigDecimal) || Numerics.isNaN(x))
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION,
                    "width_bucket needs a number, two different finite bounds and a positive"
                            + " count");
        if (Numerics.compare(x, from) * direction < 0) return 0;
        if (Numerics.compare(x, to) * direction >= 0) return Integers.checkInt4(count + 1);
        return Numerics.divideToInteger(
                                Numerics.multiply(Numerics.subtract(x, from), Numerics.of(count)),
                                width)
                        .longValue()
                + 1;
    }

    private static Number ifFinite(Number x, UnaryOperator<BigDecimal> function) {
        return x instanceof BigDecimal finite ? function.apply(finite) : x;
    }

    /// The greatest common divisor, or the least common multiple.
    private static Number commonFactor(Number a, Number b, boolean multiple) {
        if (!(a instanceof BigDecimal x) || !(b instanceof BigDecimal y)) return Double.NaN;
        int scale = Math.max(x.scale(), y.scale());
        BigInteger first = x.movePointRight(scale).toBigInteger().abs();
        BigInteger second = y.movePointRight(scale).toBigInteger().abs();
        BigInteger divisor = first.gcd(second);
        return Numerics.check(
                new BigDecimal(
                        multiple && divisor.signum() != 0
                                ? first.divide(divisor).multiply(second)
                                : divisor,
                        scale));
    }

    private static void unary(
            FunctionRegistry registry, String name, UnaryOperator<Number> function) {
        registry.scalar(name + "(numeric) numeric", a -> function.apply(a.number(0)));
    }

    private static void binary(
            FunctionRegistry registry, String name, BinaryOperator<Number> function) {
        registry.scalar(
                name + "(numeric, numeric) numeric", a -> function.apply(a.number(0), a.number(1)));
    }
}
