package io.capstan.lua.library;

import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.NumberText;
import io.capstan.lua.value.Numerals;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import java.util.Locale;

/// `string.format`: one conversion of C's `printf`, with its flags, width and precision.
final class StringFormat {
    private static final String FLAGS = "-+ #0";
    private static final int UNSET = -1;

    private final Arguments args;
    private final String format;
    private final TextBuffer out;
    private int at;
    private String flags = "";
    private int width;
    private int precision;

    private StringFormat(Arguments args) {
        this.args = args;
        this.format = args.string(1);
        this.out = new TextBuffer(args.budget());
    }

    static Object format(Arguments args) {
        return new StringFormat(args).run();
    }

    private String run() {
        args.budget().steps(format.length());
        int argument = 1;
        while (at < format.length()) {
            char c = format.charAt(at++);
            if (c != '%') out.append(c);
            else if (peek() == '%') out.append(format.charAt(at++));
            else convert(++argument);
        }
        return out.toString();
    }

    private void convert(int argument) {
        if (argument > args.count()) throw args.bad(argument, "no value");
        args.budget().steps(8);
        readOptions();
        char conversion = peek();
        at++;
        switch (conversion) {
            case 'c' -> pad("", String.valueOf((char) (args.integer(argument) & 0xFF)), false);
            case 'd', 'i' -> signed(Values.toLong(args.number(argument)));
            case 'o', 'u', 'x', 'X' -> unsigned(args.number(argument), conversion);
            case 'e', 'E', 'f', 'g', 'G' -> floating(args.number(argument), conversion);
            case 'q' -> quote(args.string(argument));
            case 's' -> string(args.string(argument));
            default -> {
                String option = conversion == 0 ? "" : String.valueOf(conversion);
                throw LuaError.library("invalid option '%" + option + "' to 'format'");
            }
        }
    }

    private void readOptions() {
        int start = at;
        while (FLAGS.indexOf(peek()) >= 0) at++;
        if (at - start > FLAGS.length()) throw LuaError.library("invalid format (repeated flags)");
        flags = format.substring(start, at);
        width = twoDigits();
        precision = UNSET;
        if (peek() == '.') {
            at++;
            precision = twoDigits();
        }
        if (Numerals.digit(peek(), 10) >= 0) {
            throw LuaError.library("invalid format (width or precision too long)");
        }
    }

    private int twoDigits() {
        int value = 0;
        for (int i = 0; i < 2 && Numerals.digit(peek(), 10) >= 0; i++) {
            value = 10 * value + format.charAt(at++) - '0';
        }
        return value;
    }

    private void signed(long value) {
        String digits = Long.toUnsignedString(value < 0 ? -value : value);
        pad(sign(value < 0), withPrecision(digits), precision == UNSET);
    }

    private void unsigned(double number, char conversion) {
        long value =
                number >= 0x1p63
                        ? Values.toLong(number - 0x1p63) ^ Long.MIN_VALUE
                        : Values.toLong(number);
        int base = conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16;
        String digits = withPrecision(Long.toUnsignedString(value, base));
        if (conversion == 'X') digits = digits.toUpperCase(Locale.ROOT);
        if (has('#') && base == 8 && !digits.startsWith("0")) digits = "0" + digits;
        pad(
                has('#') && base == 16 && value != 0 ? "0" + conversion : "",
                digits,
                precision == UNSET);
    }

    private String withPrecision(String digits) {
        if (precision == 0 && digits.equals("0")) return "";
        return "0".repeat(Math.max(0, precision - digits.length())) + digits;
    }

    private void floating(double number, char conversion) {
        char lower = Character.toLowerCase(conversion);
        String text =
                NumberText.magnitude(
                        number, lower, precision == UNSET ? 6 : precision, has('#'), args.budget());
        if (lower != conversion) text = text.toUpperCase(Locale.ROOT);
        pad(sign(NumberText.isNegative(number)), text, Double.isFinite(number));
    }

    private String sign(boolean negative) {
        if (negative) return "-";
        if (has('+')) return "+";
        return has(' ') ? " " : "";
    }

    /// Lua hands short strings to C, which stops at a zero byte.
    private void string(String text) {
        if (precision == UNSET && text.length() >= 100) {
            out.append(text);
            return;
        }
        int end = precision == UNSET ? text.length() : Math.min(precision, text.length());
        int zero = text.indexOf(0, 0, end);
        pad("", text.substring(0, zero < 0 ? end : zero), false);
    }

    private void quote(String text) {
        args.budget().steps(text.length());
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\', '\n' -> out.append('\\').append(c);
                case '\r' -> out.append("\\r");
                case 0 -> out.append("\\000");
                default -> out.append(c);
            }
        }
        out.append('"');
    }

    private void pad(String prefix, String body, boolean allowsZeros) {
        int missing = width - prefix.length() - body.length();
        if (has('-')) out.append(prefix).append(body).repeat(' ', missing);
        else if (has('0') && allowsZeros) out.append(prefix).repeat('0', missing).append(body);
        else out.repeat(' ', missing).append(prefix).append(body);
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    private char peek() {
        return at < format.length() ? format.charAt(at) : '\0';
    }
}
