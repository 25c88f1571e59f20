package io.capstan.lua.library;

import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import java.util.function.DoubleUnaryOperator;

/// The library `math`. It uses `StrictMath`, whose results are the same on every processor.
///
/// Lua 5.1 reference manual 5.6.
public final class MathLibrary {
    private static final int SERIES_STEPS = 20;
    private static final double RADIANS_PER_DEGREE = StrictMath.PI / 180;

    private MathLibrary() {}

    public static Table create() {
        return new Library("math")
                .value("huge", Double.POSITIVE_INFINITY)
                .value("pi", StrictMath.PI)
                .function("abs", args -> StrictMath.abs(args.number(1)))
                .function("acos", series(StrictMath::acos))
                .function("asin", series(StrictMath::asin))
                .function("atan", series(StrictMath::atan))
                .function("atan2", MathLibrary::atan2)
                .function("ceil", args -> StrictMath.ceil(args.number(1)))
                .function("cos", series(StrictMath::cos))
                .function("cosh", series(StrictMath::cosh))
                .function("deg", args -> args.number(1) / RADIANS_PER_DEGREE)
                .function("exp", series(StrictMath::exp))
                .function("floor", args -> StrictMath.floor(args.number(1)))
                .function("fmod", MathLibrary::remainder)
                .function("frexp", MathLibrary::fractionAndExponent)
                .function("ldexp", args -> StrictMath.scalb(args.number(1), args.integer(2)))
                .function("log", series(StrictMath::log))
                .function("log10", series(StrictMath::log10))
                .function("max", args -> extreme(args, true))
                .function("min", args -> extreme(args, false))
                .function("mod", MathLibrary::remainder)
                .function("modf", MathLibrary::wholeAndFraction)
                .function(
                        "pow",
                        args -> args.machine().operations().power(args.number(1), args.number(2)))
                .function("rad", args -> args.number(1) * RADIANS_PER_DEGREE)
                .function("random", MathLibrary::random)
                .function("randomseed", MathLibrary::seed)
                .function("sin", series(StrictMath::sin))
                .function("sinh", series(StrictMath::sinh))
                .function("sqrt", args -> StrictMath.sqrt(args.number(1)))
                .function("tan", series(StrictMath::tan))
                .function("tanh", series(StrictMath::tanh))
                .build();
    }

    private static Builtin.Body series(DoubleUnaryOperator function) {
        return args -> {
            args.budget().steps(SERIES_STEPS);
            return function.applyAsDouble(args.number(1));
        };
    }

    private static Object atan2(Arguments args) {
        args.budget().steps(SERIES_STEPS);
        return StrictMath.atan2(args.number(1), args.number(2));
    }

    /// The division takes longer the more the exponents differ.
    private static Object remainder(Arguments args) {
        double x = args.number(1);
        double y = args.number(2);
        args.budget().steps(Math.abs(StrictMath.getExponent(x) - StrictMath.getExponent(y)) / 4);
        return x % y;
    }

    private static Object fractionAndExponent(Arguments args) {
        double x = args.number(1);
        if (x == 0 || !Double.isFinite(x)) return Builtin.results(x, 0.0);
        boolean subnormal = StrictMath.abs(x) < Double.MIN_NORMAL;
        int exponent =
                1
                        + (subnormal
                                ? StrictMath.getExponent(x * 0x1p54) - 54
                                : StrictMath.getExponent(x));
        return Builtin.results(StrictMath.scalb(x, -exponent), (double) exponent);
    }

    private static Object wholeAndFraction(Arguments args) {
        double x = args.number(1);
        double whole = x < 0 ? StrictMath.ceil(x) : StrictMath.floor(x);
        return Builtin.results(whole, StrictMath.copySign(Double.isInfinite(x) ? 0 : x - whole, x));
    }

    private static double extreme(Arguments args, boolean largest) {
        double best = args.number(1);
        for (int i = 2; i <= args.count(); i++) {
            double x = args.number(i);
            if (largest ? x > best : x < best) best = x;
        }
        return best;
    }

    private static Object random(Arguments args) {
        double fraction = args.machine().attachment(RandomNumbers.class).next();
        if (args.count() == 0) return fraction;
        if (args.count() > 2) throw LuaError.library("wrong number of arguments");
        double low = args.count() == 1 ? 1 : args.integer(1);
        double high = args.integer(args.count());
        if (low > high) throw args.bad(args.count(), "interval is empty");
        return StrictMath.floor(fraction * (high - low + 1)) + low;
    }

    private static Object seed(Arguments args) {
        args.machine().attachment(RandomNumbers.class).seed((int) Values.toLong(args.number(1)));
        return Builtin.NOTHING;
    }
}
