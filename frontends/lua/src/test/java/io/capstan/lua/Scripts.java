package io.capstan.lua;

import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import io.capstan.lua.vm.Completion;
import io.capstan.lua.vm.Machine;
import java.util.TreeMap;

/// Runs scripts for tests.
final class Scripts {
    static final Lua LUA = new Lua(new TreeMap<>());

    private Scripts() {}

    static Budget ample() {
        return new Budget(50_000_000, 1L << 30);
    }

    static Prototype compile(String source) {
        return Lua.compile(source, "user_script", Budget.unlimited());
    }

    /// The first result, or the error.
    static Object run(String source) {
        return run(compile(source), ample(), 0);
    }

    static Object run(Prototype chunk, Budget budget, long seed) {
        Machine machine = LUA.start(budget, seed, new TreeMap<>(), "no host");
        return switch (machine.protectedCall(machine.load(chunk))) {
            case Completion.Returned returned -> returned.first();
            case Completion.Failed failed -> failed.error();
        };
    }
}
