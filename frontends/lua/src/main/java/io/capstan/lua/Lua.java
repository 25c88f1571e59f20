package io.capstan.lua;

import io.capstan.lua.codec.JsonLibrary;
import io.capstan.lua.codec.JsonSettings;
import io.capstan.lua.codec.MessagePackLibrary;
import io.capstan.lua.codec.StructLibrary;
import io.capstan.lua.compiler.ChunkCompiler;
import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.library.BaseLibrary;
import io.capstan.lua.library.BitLibrary;
import io.capstan.lua.library.Library;
import io.capstan.lua.library.MathLibrary;
import io.capstan.lua.library.RandomNumbers;
import io.capstan.lua.library.StringLibrary;
import io.capstan.lua.library.TableLibrary;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Machine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The globals that scripts see, built once, and the start of each run.
///
/// Invariants
/// 1. An instance is immutable, and so are the library tables: threads and runs share them.
/// 2. A run's result, and what it spends of its budget, depend only on the chunk, the seed and what
///    the host's functions return.
/// 3. Globals are read-only, and reading one that does not exist is an error.
public final class Lua {
    private final Table globals;
    private final Table stringMetatable;

    /// @param hostGlobals what the host adds to the standard libraries; tables must be frozen
    public Lua(Map<String, Object> hostGlobals) {
        Table string = StringLibrary.create();
        Library all =
                BaseLibrary.create()
                        .value("string", string)
                        .value("table", TableLibrary.create())
                        .value("math", MathLibrary.create())
                        .value("os", new Library("os").function("clock", _ -> 0.0).build())
                        .value("bit", BitLibrary.create())
                        .value("struct", StructLibrary.create())
                        .value("cjson", JsonLibrary.create())
                        .value("cmsgpack", MessagePackLibrary.create());
        new TreeMap<>(hostGlobals).forEach(all::value);
        globals =
                all.metatable(new Library("globals").function("__index", Lua::undefined).build())
                        .build();
        stringMetatable = new Library("strings").value("__index", string).build();
    }

    /// Compiles source text whose characters are bytes. The result can be run any number of times.
    ///
    /// @throws LuaError with a complete message, if the syntax is wrong
    public static Prototype compile(String source, String chunkName, Budget budget) {
        return ChunkCompiler.compile(source, chunkName, budget);
    }

    /// Starts a run.
    ///
    /// @param seed of `math.random`
    /// @param runGlobals the globals of this run alone, such as its arguments
    /// @param host what the host's builtins get from [Machine#attachment]
    public Machine start(Budget budget, long seed, Map<String, Object> runGlobals, Object host) {
        Table own = globals.copy(budget);
        own.set("_G", own, budget);
        new TreeMap<>(runGlobals).forEach((name, value) -> own.set(name, value, budget));
        List<Object> attachments = List.of(host, new RandomNumbers(seed), new JsonSettings());
        return new Machine(budget, own.freeze(), stringMetatable, attachments);
    }

    private static Object undefined(Arguments arguments) {
        throw LuaError.library(
                "Script attempted to access nonexistent global variable '"
                        + arguments.string(2)
                        + "'");
    }
}
