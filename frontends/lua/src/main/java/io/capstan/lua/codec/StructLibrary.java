package io.capstan.lua.codec;

import io.capstan.lua.library.Library;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Machine;
import java.util.ArrayList;
import java.util.List;

/// The library `struct`: packs values into the bytes of a C structure, and back.
public final class StructLibrary {
    private StructLibrary() {}

    public static Table create() {
        return new Library("struct")
                .function("pack", StructLibrary::pack)
                .function("unpack", StructLibrary::unpack)
                .function("size", StructLibrary::size)
                .build();
    }

    private static Object pack(Arguments args) {
        var field = new StructFormat(args);
        var out = new TextBuffer(args.budget());
        int argument = 2;
        while (field.advance()) {
            out.repeat('\0', field.padding(out.length()));
            switch (field.option()) {
                case 'x' -> out.append('\0');
                case 's' -> out.append(args.string(argument++)).append('\0');
                case 'c' -> {
                    String text = args.string(argument++);
                    if (text.length() < field.size()) throw args.bad(argument, "string too short");
                    out.append(text, 0, field.size() == 0 ? text.length() : field.size());
                }
                default -> writeNumber(bits(args.number(argument++), field.option()), field, out);
            }
        }
        return out.toString();
    }

    private static long bits(double number, char option) {
        if (option == 'f') return Float.floatToIntBits((float) number);
        if (option == 'd') return Double.doubleToLongBits(number);
        return number >= 0x1p63
                ? Values.toLong(number - 0x1p63) ^ Long.MIN_VALUE
                : Values.toLong(number);
    }

    private static void writeNumber(long bits, StructFormat field, TextBuffer out) {
        for (int i = 0; i < field.size(); i++) {
            int significance = field.significance(i);
            out.append(significance >= 8 ? '\0' : (char) ((bits >>> (8 * significance)) & 0xFF));
        }
    }

    private static Object unpack(Arguments args) {
        var field = new StructFormat(args);
        String data = args.string(2);
        long at = args.integer(3, 1) - 1L;
        if (at < 0) throw args.bad(3, "offset must be 1 or greater");
        var values = new ArrayList<Object>();
        while (field.advance()) {
            at += field.padding(at);
            long size =
                    field.option() == 'c' && field.size() == 0
                            ? takeSize(values, args)
                            : field.size();
            if (size < 0 || size > data.length() - at) throw args.bad(2, "data string too short");
            if (values.size() == Machine.MAX_RESULTS)
                throw LuaError.library("stack overflow (too many results)");
            int start = (int) at;
            switch (field.option()) {
                case 'x' -> {}
                case 'c' -> values.add(args.budget().substring(data, start, start + (int) size));
                case 's' -> {
                    int end = terminator(data, start, args.budget());
                    values.add(args.budget().substring(data, start, end));
                    size = end + 1L - start;
                }
                default -> values.add(readNumber(data, start, field));
            }
            at += size;
        }
        values.add((double) (at + 1));
        return values.toArray();
    }

    /// `c0` takes its size from the value before it, which is then no result.
    private static long takeSize(List<Object> values, Arguments args) {
        Double size = values.isEmpty() ? null : Values.toNumber(values.removeLast(), args.budget());
        if (size == null) throw LuaError.library("format 'c0' needs a previous size");
        return size.longValue();
    }

    private static int terminator(String data, int start, Budget budget) {
        for (int at = start; at < data.length(); at++) {
            budget.step();
            if (data.charAt(at) == 0) return at;
        }
        throw LuaError.library("unfinished string in data");
    }

    private static double readNumber(String data, int start, StructFormat field) {
        long bits = 0;
        for (int i = 0; i < field.size(); i++) {
            int significance = field.significance(i);
            if (significance < 8) bits |= (long) data.charAt(start + i) << (8 * significance);
        }
        int unused = Math.max(0, 64 - 8 * field.size());
        return switch (field.option()) {
            case 'f' -> Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) ((bits << unused) >> unused);
            default -> Numerals.unsigned(bits);
        };
    }

    private static Object size(Arguments args) {
        var field = new StructFormat(args);
        long size = 0;
        while (field.advance()) {
            if (field.option() == 's') throw args.bad(1, "option 's' has no fixed size");
            if (field.option() == 'c' && field.size() == 0)
                throw args.bad(1, "option 'c0' has no fixed size");
            size += (long) field.padding(size) + field.size();
        }
        return (double) size;
    }
}
