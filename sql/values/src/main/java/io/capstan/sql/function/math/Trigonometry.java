package io.capstan.sql.function.math;

import io.capstan.sql.function.FunctionRegistry;

/// Trigonometry in degrees, which is exact at the well-known angles, and the inverse hyperbolic
/// functions.
final class Trigonometry {
    private static final double DEGREE = Math.PI / 180;

    private Trigonometry() {}

    static void register(FunctionRegistry registry) {
        FloatFunctions.unary(registry, "sind", Trigonometry::sine);
        FloatFunctions.unary(registry, "cosd", Trigonometry::cosine);
        FloatFunctions.unary(registry, "tand", x -> sine(x) / cosine(x) + 0.0);
        FloatFunctions.unary(registry, "cotd", x -> cosine(x) / sine(x) + 0.0);
        FloatFunctions.unary(registry, "asind", x -> x < 0 ? -arcSine(-x) : arcSine(x));
        FloatFunctions.unary(
                registry,
                "acosd",
                x -> x < 0 ? 90 + arcSine(-x) : x > 0.5 ? steepArcCosine(x) : 90 - arcSine(x));
        FloatFunctions.unary(registry, "atand", x -> StrictMath.atan(x) / StrictMath.atan(1) * 45);
        registry.scalar(
                "atan2d(float8, float8) float8",
                a -> StrictMath.atan2(a.float8(0), a.float8(1)) / StrictMath.atan(1) * 45);
        FloatFunctions.unary(registry, "asinh", x -> Math.copySign(areaSine(Math.abs(x)), x));
        FloatFunctions.unary(registry, "acosh", Trigonometry::areaCosine);
        FloatFunctions.unary(registry, "atanh", x -> Math.copySign(areaTangent(Math.abs(x)), x));
    }

    private static double sine(double degrees) {
        double angle = Math.abs(degrees % 360);
        double half = angle > 180 ? 360 - angle : angle;
        double quarter = half > 90 ? 180 - half : half;
        double size = quarter <= 30 ? smallSine(quarter) : smallCosine(90 - quarter);
        return (degrees % 360 < 0) == (angle > 180) ? size : -size;
    }

    private static double cosine(double degrees) {
        double angle = Math.abs(degrees % 360);
        double half = angle > 180 ? 360 - angle : angle;
        double quarter = half > 90 ? 180 - half : half;
        double size = quarter <= 60 ? smallCosine(quarter) : smallSine(90 - quarter);
        return half > 90 ? -size : size;
    }

    /// Scaled so that 30 degrees give exactly one half.
    private static double smallSine(double degrees) {
        return StrictMath.sin(degrees * DEGREE) / StrictMath.sin(30 * DEGREE) / 2;
    }

    private static double smallCosine(double degrees) {
        return 1 - (1 - StrictMath.cos(degrees * DEGREE)) / (1 - StrictMath.cos(60 * DEGREE)) / 2;
    }

    private static double arcSine(double x) {
        return x <= 0.5 ? StrictMath.asin(x) / StrictMath.asin(0.5) * 30 : 90 - steepArcCosine(x);
    }

    private static double steepArcCosine(double x) {
        return StrictMath.acos(x) / StrictMath.acos(0.5) * 60;
    }

    /// Each of the three has forms that avoid overflow for large arguments and cancellation for
    /// small ones.
    private static double areaSine(double x) {
        if (x > 0x1p28) return StrictMath.log(x) + StrictMath.log(2);
        return x > 2
                ? StrictMath.log(2 * x + 1 / (Math.sqrt(x * x + 1) + x))
                : StrictMath.log1p(x + x * x / (1 + Math.sqrt(1 + x * x)));
    }

    private static double areaCosine(double x) {
        if (x < 1) return Double.NaN;
        if (x > 0x1p28) return StrictMath.log(x) + StrictMath.log(2);
        double above = x - 1;
        return x > 2
                ? StrictMath.log(2 * x - 1 / (x + Math.sqrt(x * x - 1)))
                : StrictMath.log1p(above + Math.sqrt(2 * above + above * above));
    }

    private static double areaTangent(double x) {
        return StrictMath.log1p(x < 0.5 ? 2 * x + 2 * x * x / (1 - x) : 2 * x / (1 - x)) / 2;
    }
}
