package io.capstan.lua.codec;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;

/// Reads MessagePack values. It allocates as it reads, never by a length that the input claims.
final class MessagePackDecoder {
    /// How deeply arrays and maps may nest. It bounds the Java stack; more is a Lua error.
    static final int MAX_DEPTH = 100;

    private final String input;
    private final Budget budget;
    private int at;

    MessagePackDecoder(String input, int offset, Budget budget) {
        this.input = input;
        this.at = offset;
        this.budget = budget;
    }

    int offset() {
        return at;
    }

    Object read(int depth) {
        budget.steps(4);
        int tag = (int) unsigned(1);
        if (tag < 0x80 || tag >= 0xE0) return (double) (byte) tag;
        if (tag < 0x90) return map(tag & 0x0F, depth);
        if (tag < 0xA0) return array(tag & 0x0F, depth);
        if (tag < 0xC0) return string(tag & 0x1F);
        return switch (tag) {
            case 0xC0 -> NIL;
            case 0xC2, 0xC3 -> tag == 0xC3;
            case 0xCA -> (double) Float.intBitsToFloat((int) unsigned(4));
            case 0xCB -> Double.longBitsToDouble(unsigned(8));
            // As in Redis, 64 bits count as signed.
            case 0xCC, 0xCD, 0xCE, 0xCF -> (double) unsigned(1 << (tag - 0xCC));
            case 0xD0, 0xD1, 0xD2, 0xD3 -> (double) signed(1 << (tag - 0xD0));
            case 0xD9, 0xDA, 0xDB -> string(unsigned(1 << (tag - 0xD9)));
            case 0xDC, 0xDD -> array(unsigned(2 << (tag - 0xDC)), depth);
            case 0xDE, 0xDF -> map(unsigned(2 << (tag - 0xDE)), depth);
            default -> throw LuaError.library("Bad data format in input.");
        };
    }

    private Table array(long count, int depth) {
        Table table = open(depth);
        for (long i = 1; i <= count; i++) table.setListItem((int) i, read(depth + 1), budget);
        return table;
    }

    private Table map(long count, int depth) {
        Table table = open(depth);
        for (long i = 0; i < count; i++) table.set(read(depth + 1), read(depth + 1), budget);
        return table;
    }

    private Table open(int depth) {
        if (depth == MAX_DEPTH) throw LuaError.library("Too many nested data structures in input.");
        return new Table(budget);
    }

    private String string(long length) {
        require(length);
        int start = at;
        at += (int) length;
        return budget.substring(input, start, at);
    }

    private long signed(int size) {
        int unused = 64 - 8 * size;
        return (unsigned(size) << unused) >> unused;
    }

    private long unsigned(int size) {
        require(size);
        long value = 0;
        for (int i = 0; i < size; i++) value = (value << 8) | input.charAt(at++);
        return value;
    }

    private void require(long count) {
        if (count > input.length() - at) throw LuaError.library("Missing bytes in input.");
    }
}
