package io.capstan.lua.codec;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;

/// Writes values in the shortest form of MessagePack. A table is an array if its keys are exactly 1
/// to n; what MessagePack cannot express becomes nil.
final class MessagePackEncoder {
    /// Tables that nest more deeply become nil, as in Redis. That also ends cycles.
    private static final int MAX_DEPTH = 16;

    private final TextBuffer out;
    private final Budget budget;

    MessagePackEncoder(TextBuffer out, Budget budget) {
        this.out = out;
        this.budget = budget;
    }

    void write(Object value, int depth) {
        budget.steps(4);
        switch (value) {
            case String text -> string(text);
            case Double number -> number(number);
            case Boolean truth -> put(truth ? 0xC3 : 0xC2, 0, 0);
            case Table table when depth < MAX_DEPTH -> table(table, depth + 1);
            default -> put(0xC0, 0, 0);
        }
    }

    private void string(String text) {
        int length = text.length();
        if (length < 32) put(0xA0 | length, 0, 0);
        else if (length <= 0xFF) put(0xD9, length, 1);
        else if (length <= 0xFFFF) put(0xDA, length, 2);
        else put(0xDB, length, 4);
        out.append(text);
    }

    private void number(double number) {
        if (number >= -0x1p63 && number < 0x1p63 && number == Math.rint(number))
            integer((long) number);
        else if ((double) (float) number == number)
            put(0xCA, Float.floatToIntBits((float) number), 4);
        else put(0xCB, Double.doubleToLongBits(number), 8);
    }

    private void integer(long value) {
        if (value >= -32 && value <= 127) put((int) value & 0xFF, 0, 0);
        else if (value > 0xFFFF_FFFFL) put(0xCF, value, 8);
        else if (value > 0xFFFF) put(0xCE, value, 4);
        else if (value > 0xFF) put(0xCD, value, 2);
        else if (value > 0) put(0xCC, value, 1);
        else if (value >= Byte.MIN_VALUE) put(0xD0, value, 1);
        else if (value >= Short.MIN_VALUE) put(0xD1, value, 2);
        else if (value >= Integer.MIN_VALUE) put(0xD2, value, 4);
        else put(0xD3, value, 8);
    }

    private void table(Table table, int depth) {
        int count = 0;
        boolean isArray = true;
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            count++;
            isArray &= entry.key() instanceof Double index && index == count;
        }
        if (count < 16) put((isArray ? 0x90 : 0x80) | count, 0, 0);
        else if (count <= 0xFFFF) put(isArray ? 0xDC : 0xDE, count, 2);
        else put(isArray ? 0xDD : 0xDF, count, 4);
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            if (!isArray) write(entry.key(), depth);
            write(entry.value(), depth);
        }
    }

    private void put(int tag, long value, int size) {
        out.append((char) tag);
        for (int i = size - 1; i >= 0; i--) out.append((char) ((value >>> (8 * i)) & 0xFF));
    }
}
