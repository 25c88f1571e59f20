package io.capstan.lua.vm;

import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;

/// A function that is written in Lua, with the variables that it has captured.
final class Closure extends LuaFunction {
    static final Closure HOST = new Closure(Prototype.HOST, Budget.unlimited());

    final Prototype prototype;
    final Cell[] upvalues;

    Closure(Prototype prototype, Budget budget) {
        super(budget.allocateObject(48 + 8L * prototype.captures().size()));
        this.prototype = prototype;
        this.upvalues = new Cell[prototype.captures().size()];
    }
}
