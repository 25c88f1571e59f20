package io.capstan.lua.library;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import io.capstan.lua.vm.Completion;
import io.capstan.lua.vm.Machine;
import io.capstan.lua.vm.Operations;
import java.util.List;

/// The global functions. Lua 5.1 reference manual 5.1.
public final class BaseLibrary {
    private static final Builtin NEXT = new Builtin("next", BaseLibrary::next);
    private static final Builtin NEXT_ITEM = new Builtin("ipairs", BaseLibrary::nextItem);

    private BaseLibrary() {}

    public static Library create() {
        return new Library("_G")
                .value("_VERSION", "Lua 5.1")
                .value("next", NEXT)
                .function("assert", BaseLibrary::check)
                .function("collectgarbage", BaseLibrary::collectGarbage)
                .function("error", BaseLibrary::error)
                .function("gcinfo", _ -> 0.0)
                .function("getmetatable", BaseLibrary::getMetatable)
                .function("ipairs", args -> Builtin.results(NEXT_ITEM, args.table(1), 0.0))
                .function("load", Loading::load)
                .function("loadstring", Loading::loadString)
                .function("pairs", args -> Builtin.results(NEXT, args.table(1), NIL))
                .function("pcall", BaseLibrary::pcall)
                .function(
                        "rawequal",
                        args -> Values.rawEquals(args.any(1), args.any(2), args.budget()))
                .function("rawget", args -> args.table(1).get(args.any(2), args.budget()))
                .function("rawset", BaseLibrary::rawSet)
                .function("select", BaseLibrary::select)
                .function("setmetatable", BaseLibrary::setMetatable)
                .function("tonumber", BaseLibrary::toNumber)
                .function("tostring", BaseLibrary::toText)
                .function("type", args -> Values.typeName(args.any(1)))
                .function("unpack", BaseLibrary::unpack)
                .function("xpcall", BaseLibrary::xpcall);
    }

    private static Object check(Arguments args) {
        if (Values.isTrue(args.any(1))) return args.from(1);
        throw LuaError.library(args.string(2, "assertion failed!"));
    }

    /// Does nothing: what the collector does differs between replicas.
    private static Object collectGarbage(Arguments args) {
        String option = args.string(1, "collect");
        if (option.equals("step")) return true;
        if (List.of("collect", "count", "stop", "restart", "setpause", "setstepmul")
                .contains(option)) {
            return 0.0;
        }
        throw args.bad(1, "invalid option '" + option + "'");
    }

    private static Object error(Arguments args) {
        int level = args.integer(2, 1);
        String message = level > 0 ? Values.toText(args.get(1), args.budget()) : null;
        throw message == null ? LuaError.of(args.get(1)) : new LuaError(message, level);
    }

    /// As in Redis 7, an error table with a text in `err` arrives as that text.
    private static Object pcall(Arguments args) {
        return switch (args.machine().protectedCall(args.any(1), args.from(2))) {
            case Completion.Returned returned -> succeeded(returned, args.budget());
            case Completion.Failed failed ->
                    failed.error() instanceof Table table
                                    && table.get("err", args.budget()) instanceof String text
                            ? Builtin.results(false, text)
                            : Builtin.results(false, failed.error());
        };
    }

    private static Object xpcall(Arguments args) {
        Object handler = args.any(2);
        return switch (args.machine().protectedCall(args.get(1))) {
            case Completion.Returned returned -> succeeded(returned, args.budget());
            case Completion.Failed failed ->
                    args.machine().protectedCall(handler, failed.error())
                                    instanceof Completion.Returned handled
                            ? Builtin.results(false, handled.first())
                            : Builtin.results(false, "error in error handling");
        };
    }

    private static Object[] succeeded(Completion.Returned returned, Budget budget) {
        budget.steps(returned.values().size());
        var results = new Object[returned.values().size() + 1];
        results[0] = true;
        for (int i = 1; i < results.length; i++) results[i] = returned.values().get(i - 1);
        return results;
    }

    private static Object getMetatable(Arguments args) {
        Operations operations = args.machine().operations();
        Table metatable = operations.metatable(args.any(1));
        if (metatable == null) return NIL;
        Object substitute = operations.metamethod(args.get(1), "__metatable");
        return substitute == NIL ? metatable : substitute;
    }

    private static Object setMetatable(Arguments args) {
        Table table = args.table(1);
        if (args.count() < 2 || !(args.isNil(2) || args.get(2) instanceof Table)) {
            throw args.bad(2, "nil or table expected");
        }
        if (args.machine().operations().metamethod(table, "__metatable") != NIL) {
            throw LuaError.library("cannot change a protected metatable");
        }
        table.setMetatable(args.isNil(2) ? null : args.table(2));
        return table;
    }

    private static Object next(Arguments args) {
        Table.Entry entry = args.table(1).next(args.get(2), args.budget());
        return entry == null ? NIL : Builtin.results(entry.key(), entry.value());
    }

    private static Object nextItem(Arguments args) {
        long index = args.integer(2) + 1L;
        Object value = args.table(1).at(index, args.budget());
        return value == NIL ? Builtin.NOTHING : Builtin.results((double) index, value);
    }

    private static Object rawSet(Arguments args) {
        args.table(1).set(args.any(2), args.any(3), args.budget());
        return args.get(1);
    }

    private static Object select(Arguments args) {
        if (args.get(1) instanceof String text && text.startsWith("#")) return args.count() - 1.0;
        int index = args.integer(1);
        int first = index < 0 ? args.count() + index : Math.min(index, args.count());
        if (first < 1) throw args.bad(1, "index out of range");
        return args.from(first + 1);
    }

    private static Object toNumber(Arguments args) {
        int base = args.integer(2, 10);
        if (base < 2 || base > 36) throw args.bad(2, "base out of range");
        Double number =
                base == 10
                        ? Values.toNumber(args.any(1), args.budget())
                        : Numerals.parse(args.string(1), base, args.budget());
        return number == null ? NIL : number;
    }

    private static Object toText(Arguments args) {
        Object value = args.any(1);
        Object handler = args.machine().operations().metamethod(value, "__tostring");
        if (handler != NIL) return args.machine().callForValue(handler, value);
        return Values.describe(value, args.budget());
    }

    private static Object unpack(Arguments args) {
        Table table = args.table(1);
        long first = args.integer(2, 1);
        long count = Math.max(0, args.integer(3, table.length()) - first + 1);
        if (count > Machine.MAX_RESULTS) throw LuaError.library("too many results to unpack");
        args.budget().steps(count);
        var values = new Object[(int) count];
        for (int i = 0; i < values.length; i++) values[i] = table.at(first + i, args.budget());
        return values;
    }
}
