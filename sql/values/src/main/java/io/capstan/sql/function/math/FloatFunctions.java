package io.capstan.sql.function.math;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.number.Floats;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/// Floating-point arithmetic. It uses `StrictMath`, so that all nodes calculate the same index
/// keys.
public final class FloatFunctions {
    private static final double DEGREE = Math.PI / 180;

    private FloatFunctions() {}

    public static void register(FunctionRegistry registry) {
        operator(registry, "+", Floats::add);
        operator(registry, "-", (x, y) -> Floats.add(x, -y));
        operator(registry, "*", Floats::multiply);
        operator(registry, "/", Floats::divide);
        registry.forTypes("float4", "float8").scalar("+(T) T", a -> a.value(0));
        registry.scalar("-(float4) float4", a -> (float) -a.float8(0));
        registry.scalar("abs(float4) float4", a -> (float) Math.abs(a.float8(0)));
        unary(registry, "-", x -> -x);
        unary(registry, "abs", Math::abs);
        unary(registry, "sign", x -> x > 0 ? 1 : x < 0 ? -1 : 0);
        unary(registry, "ceil", Math::ceil);
        unary(registry, "floor", Math::floor);
        unary(registry, "round", Math::rint);
        unary(registry, "trunc", x -> x < 0 ? Math.ceil(x) : Math.floor(x));
        registerPowers(registry);
        registerTrigonometry(registry);
        Trigonometry.register(registry);
    }

    private static void registerPowers(FunctionRegistry registry) {
        unary(registry, "sqrt", x -> Math.sqrt(DomainChecks.ofRoot(x)));
        unary(registry, "cbrt", StrictMath::cbrt);
        registry.alias("|/", "sqrt");
        registry.alias("||/", "cbrt");
        // StrictMath.exp(1) is one unit in the last place above e.
        unary(
                registry,
                "exp",
                x ->
                        x == 1
                                ? Math.E
                                : Floats.check(
                                        StrictMath.exp(x),
                                        Double.isInfinite(x),
                                        Double.isInfinite(x)));
        unary(registry, "ln", x -> StrictMath.log(DomainChecks.ofLogarithm(x)));
        unary(registry, "log10", x -> StrictMath.log10(DomainChecks.ofLogarithm(x)));
        registry.scalar("power(float8, float8) float8", a -> power(a.float8(0), a.float8(1)));
    }

    private static void registerTrigonometry(FunctionRegistry registry) {
        registry.scalar("pi() float8", _ -> Math.PI);
        unary(registry, "degrees", x -> Floats.divide(x, DEGREE));
        unary(registry, "radians", x -> Floats.multiply(x, DEGREE));
        unary(registry, "sin", StrictMath::sin);
        unary(registry, "cos", StrictMath::cos);
        unary(registry, "tan", StrictMath::tan);
        unary(registry, "cot", x -> 1 / StrictMath.tan(x));
        unary(registry, "asin", StrictMath::asin);
        unary(registry, "acos", StrictMath::acos);
        unary(registry, "atan", StrictMath::atan);
        unary(registry, "sinh", StrictMath::sinh);
        unary(registry, "cosh", StrictMath::cosh);
        unary(registry, "tanh", StrictMath::tanh);
        registry.scalar(
                "atan2(float8, float8) float8", a -> StrictMath.atan2(a.float8(0), a.float8(1)));
    }

    static double power(double base, double exponent) {
        DomainChecks.checkPower(base, exponent, exponent == Math.rint(exponent));
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) return 1;
        boolean infinite = Double.isInfinite(base) || Double.isInfinite(exponent);
        return Floats.check(StrictMath.pow(base, exponent), infinite, infinite || base == 0);
    }

    private static void operator(
            FunctionRegistry registry, String symbol, DoubleBinaryOperator operation) {
        registry.scalar(
                symbol + "(float4, float4) float4",
                a -> Floats.toFloat(operation.applyAsDouble(a.float8(0), a.float8(1))));
        registry.forTypes("float8, float8", "float4, float8", "float8, float4")
                .scalar(
                        symbol + "(T) float8",
                        a -> operation.applyAsDouble(a.float8(0), a.float8(1)));
    }

    static void unary(FunctionRegistry registry, String name, DoubleUnaryOperator function) {
        registry.scalar(
                name + "(float8) float8",
                a -> {
                    double result = function.applyAsDouble(a.float8(0));
                    if (Double.isNaN(result) && !Double.isNaN(a.float8(0)))
                        throw new SqlException(
                                SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "input is out of range");
                    return result;
                });
    }
}
