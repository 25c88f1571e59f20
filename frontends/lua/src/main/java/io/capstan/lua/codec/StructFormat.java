package io.capstan.lua.codec;

import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;
import io.capstan.lua.vm.Arguments;

/// Walks through the fields of a format of `struct`. Sizes and the default byte order are those of
/// x86-64, on every machine.
final class StructFormat {
    private static final int MAX_INTEGER_BYTES = 32;

    private final Arguments args;
    private final String format;
    private int at;
    private boolean bigEndian;
    private int maxAlignment = 1;
    private char option;
    private int size;

    StructFormat(Arguments args) {
        this.args = args;
        this.format = args.string(1);
        args.budget().steps(4L * format.length());
    }

    /// Moves to the next field, if there is one.
    boolean advance() {
        while (at < format.length()) {
            option = format.charAt(at++);
            switch (option) {
                case ' ' -> {}
                case '>', '<' -> bigEndian = option == '>';
                case '!' -> maxAlignment = alignment();
                default -> {
                    size = readSize();
                    return true;
                }
            }
        }
        return false;
    }

    char option() {
        return option;
    }

    /// Zero for `s` and `c0`, whose size depends on the data.
    int size() {
        return size;
    }

    /// The bytes that align the field if it would otherwise begin at this offset.
    int padding(long offset) {
        if (size == 0 || option == 'c') return 0;
        int mask = Math.min(size, maxAlignment) - 1;
        return (mask + 1 - (int) (offset & mask)) & mask;
    }

    /// Which byte of the number, counted from the lowest, is at this index of the field.
    int significance(int index) {
        return bigEndian ? size - 1 - index : index;
    }

    private int readSize() {
        return switch (option) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 's' -> 0;
            case 'c' -> number(1);
            case 'i', 'I' -> integerSize();
            default -> throw args.bad(1, "invalid format option '" + option + "'");
        };
    }

    private int integerSize() {
        int bytes = number(4);
        if (bytes > MAX_INTEGER_BYTES) {
            throw LuaError.library(
                    "integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
        }
        return bytes;
    }

    private int alignment() {
        int bytes = number(8);
        if (Integer.bitCount(bytes) != 1)
            throw LuaError.library("alignment " + bytes + " is not a power of 2");
        return bytes;
    }

    private int number(int fallback) {
        int start = at;
        long value = 0;
        while (at < format.length() && Numerals.digit(format.charAt(at), 10) >= 0) {
            value = 10 * value + format.charAt(at++) - '0';
            if (value > Integer.MAX_VALUE) throw LuaError.library("integral size overflow");
        }
        return at == start ? fallback : (int) value;
    }
}
