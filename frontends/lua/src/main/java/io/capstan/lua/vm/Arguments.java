package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.Origin;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import java.util.Arrays;

/// The arguments of a call of a [Builtin], numbered from 1. The typed accessors coerce as Lua does,
/// or raise its "bad argument" error.
public final class Arguments {
    private final Machine machine;
    private final Object[] values;

    Arguments(Machine machine, Object[] values) {
        this.machine = machine;
        this.values = values;
    }

    public Machine machine() {
        return machine;
    }

    public Budget budget() {
        return machine.budget;
    }

    public int count() {
        return values.length;
    }

    /// Nil if the argument is missing.
    public Object get(int position) {
        return position <= values.length ? values[position - 1] : NIL;
    }

    /// The arguments from a position on.
    public Object[] from(int position) {
        return Arrays.copyOfRange(values, Math.min(position - 1, values.length), values.length);
    }

    public boolean isNil(int position) {
        return get(position) == NIL;
    }

    /// Any value, even nil, but not a missing one.
    public Object any(int position) {
        if (position > values.length) throw bad(position, "value expected");
        return get(position);
    }

    public Table table(int position) {
        if (get(position) instanceof Table table) return table;
        throw wrongType(position, "table");
    }

    public LuaFunction function(int position) {
        if (get(position) instanceof LuaFunction function) return function;
        throw wrongType(position, "function");
    }

    public String string(int position) {
        String text = Values.toText(get(position), budget());
        if (text == null) throw wrongType(position, "string");
        return text;
    }

    public String string(int position, String fallback) {
        return isNil(position) ? fallback : string(position);
    }

    public double number(int position) {
        Double number = Values.toNumber(get(position), budget());
        if (number == null) throw wrongType(position, "number");
        return number;
    }

    /// Truncated, and limited to the range of `int`.
    public int integer(int position) {
        return (int) number(position);
    }

    public int integer(int position, int fallback) {
        return isNil(position) ? fallback : integer(position);
    }

    public LuaError wrongType(int position, String expected) {
        String actual = position > values.length ? "no value" : Values.typeName(get(position));
        return bad(position, expected + " expected, got " + actual);
    }

    public LuaError bad(int position, String problem) {
        Origin function = machine.calls.builtinOrigin();
        int written = function.kind().equals("method") ? position - 1 : position;
        String what =
                written == 0
                        ? "calling '" + function.name() + "' on bad self"
                        : "bad argument #" + written + " to '" + function.name() + "'";
        return LuaError.library(what + " (" + problem + ")");
    }
}
