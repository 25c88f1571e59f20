package io.capstan.lua.library;

import io.capstan.lua.value.Table;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/// The library `bit`: operations on signed 32-bit integers, as Lua BitOp defines them.
public final class BitLibrary {
    /// Adding this rounds a number to an integer, and leaves that in the low bits of the sum.
    private static final double ROUNDING_BIAS = 0x1.8p52;

    private BitLibrary() {}

    public static Table create() {
        return new Library("bit")
                .function("tobit", args -> (double) bits(args, 1))
                .function("bnot", args -> (double) ~bits(args, 1))
                .function("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)))
                .function("band", fold((x, y) -> x & y))
                .function("bor", fold((x, y) -> x | y))
                .function("bxor", fold((x, y) -> x ^ y))
                .function("lshift", shift((x, count) -> x << count))
                .function("rshift", shift((x, count) -> x >>> count))
                .function("arshift", shift((x, count) -> x >> count))
                .function("rol", shift(Integer::rotateLeft))
                .function("ror", shift(Integer::rotateRight))
                .function("tohex", BitLibrary::toHex)
                .build();
    }

    private static int bits(Arguments args, int position) {
        return (int) Double.doubleToLongBits(args.number(position) + ROUNDING_BIAS);
    }

    private static Builtin.Body fold(IntBinaryOperator operator) {
        return args -> {
            int result = bits(args, 1);
            for (int i = 2; i <= args.count(); i++)
                result = operator.applyAsInt(result, bits(args, i));
            return (double) result;
        };
    }

    private static Builtin.Body shift(IntBinaryOperator operator) {
        return args -> (double) operator.applyAsInt(bits(args, 1), bits(args, 2));
    }

    /// A negative number of digits asks for upper case.
    private static Object toHex(Arguments args) {
        int value = bits(args, 1);
        long digits = args.count() < 2 ? 8 : bits(args, 2);
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return args.budget()
                .substring(format.toHexDigits(value), 8 - (int) Math.min(8, Math.abs(digits)), 8);
    }
}
