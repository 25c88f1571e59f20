package io.capstan.lua.value;

import static io.capstan.lua.value.Nil.NIL;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// What holds for all values without regard to metatables: types, truth, equality and coercion.
///
/// Lua 5.1 reference manual 2.2.
public final class Values {
    private Values() {}

    public static boolean isTrue(Object value) {
        return value instanceof Boolean truth ? truth : value != NIL;
    }

    public static String typeName(Object value) {
        return switch (value) {
            case String _ -> "string";
            case Double _ -> "number";
            case Boolean _ -> "boolean";
            case Reference reference -> reference.typeName();
            default -> "nil";
        };
    }

    public static boolean rawEquals(Object left, Object right, Budget budget) {
        if (left instanceof Double x) {
            return right instanceof Double y && x.doubleValue() == y.doubleValue();
        }
        if (left instanceof String x && right instanceof String y && x.length() == y.length()) {
            budget.scan(x.length());
        }
        return left.equals(right);
    }

    /// The number that a number or a numeral stands for.
    public static @Nullable Double toNumber(Object value, Budget budget) {
        if (value instanceof Double number) return number;
        return value instanceof String text ? Numerals.parse(text, budget) : null;
    }

    /// The text of a string or a number.
    public static @Nullable String toText(Object value, Budget budget) {
        if (value instanceof String text) return text;
        return value instanceof Double number ? NumberText.of(number, budget) : null;
    }

    /// What `tostring` returns for a value without `__tostring`.
    public static String describe(Object value, Budget budget) {
        String text = toText(value, budget);
        if (text != null) return text;
        if (value instanceof Userdata) return "userdata: (nil)";
        if (value instanceof Reference reference) {
            budget.allocateString(20);
            return reference.typeName() + ": 0x" + HexFormat.of().toHexDigits(reference.number());
        }
        return value == NIL ? "nil" : value.toString();
    }

    /// Truncates as C does on x86-64, where all that does not fit becomes the smallest integer.
    public static long toLong(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }
}
