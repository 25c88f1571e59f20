package io.capstan.lua.codec;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.NumberText;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Userdata;
import io.capstan.lua.value.Values;
import java.util.HexFormat;

/// Writes one value as JSON. A table is an array if it has keys and all are positive integers.
final class JsonEncoder {
    private final JsonSettings settings;
    private final Budget budget;
    private final TextBuffer out;

    JsonEncoder(JsonSettings settings, Budget budget) {
        this.settings = settings;
        this.budget = budget;
        this.out = new TextBuffer(budget);
    }

    String encode(Object value) {
        write(value, 1);
        return out.toString();
    }

    private void write(Object value, int depth) {
        budget.steps(4);
        if (value instanceof String text) string(text);
        else if (value instanceof Double number) number(number);
        else if (value instanceof Boolean truth) out.append(truth.toString());
        else if (value instanceof Table table) table(table, depth);
        else if (value == NIL || value instanceof Userdata) out.append("null");
        else throw refusal(value, "type not supported");
    }

    private void table(Table table, int depth) {
        if (depth > settings.encodeDepth) {
            throw LuaError.library("Cannot serialise, excessive nesting (" + depth + ")");
        }
        long length = arrayLength(table);
        if (length == 0) {
            object(table, depth);
            return;
        }
        for (long i = 1; i <= length; i++) {
            out.append(i == 1 ? '[' : ',');
            write(table.at(i, budget), depth + 1);
        }
        out.append(']');
    }

    /// Zero for an object.
    private long arrayLength(Table table) {
        long last = 0;
        long items = 0;
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            if (!(entry.key() instanceof Double index) || index < 1 || index % 1 != 0) return 0;
            last = Math.max(last, index.longValue());
            items++;
        }
        boolean sparse =
                settings.sparseRatio > 0
                        && last > items * settings.sparseRatio
                        && last > settings.sparseSafe;
        if (sparse && !settings.convertsSparse) throw refusal(table, "excessively sparse array");
        return sparse ? 0 : last;
    }

    private void object(Table table, int depth) {
        out.append('{');
        String separator = "";
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            out.append(separator);
            key(entry.key());
            write(entry.value(), depth + 1);
            separator = ",";
        }
        out.append('}');
    }

    private void key(Object key) {
        if (key instanceof String text) {
            string(text);
        } else if (key instanceof Double number) {
            out.append('"');
            number(number);
            out.append('"');
        } else {
            throw refusal(key, "table key must be a number or string");
        }
        out.append(':');
    }

    private void number(double number) {
        if (!Double.isFinite(number) && !settings.encodesInvalidNumbers) {
            throw refusal(number, "must not be NaN or Inf");
        }
        if (settings.precision == 14) {
            out.append(NumberText.of(number, budget));
            return;
        }
        if (NumberText.isNegative(number)) out.append('-');
        out.append(NumberText.magnitude(number, 'g', settings.precision, false, budget));
    }

    private void string(String text) {
        budget.steps(text.length() / 4);
        out.append('"');
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c != '"' && c != '\\' && c != '/' && c != 127) continue;
            budget.steps(2);
            out.append(text, copied, i).append('\\');
            copied = i + 1;
            int known = "\"\\/\b\f\n\r\t".indexOf(c);
            if (known >= 0) out.append("\"\\/bfnrt".charAt(known));
            else out.append('u').append(HexFormat.of().toHexDigits(c));
        }
        out.append(text, copied, text.length()).append('"');
    }

    private static LuaError refusal(Object value, String reason) {
        return LuaError.library("Cannot serialise " + Values.typeName(value) + ": " + reason);
    }
}
