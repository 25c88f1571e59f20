package io.capstan.lua.vm;

import io.capstan.lua.value.Reference;

/// A value of the type `function`.
public abstract sealed class LuaFunction extends Reference permits Builtin, Closure {
    LuaFunction(int number) {
        super(number);
    }

    @Override
    public final String typeName() {
        return "function";
    }
}
