package io.capstan.lua.vm;

import io.capstan.lua.value.Budget;

/// A function that is written in Java.
public final class Builtin extends LuaFunction {
    /// What a builtin does. It charges for all work that grows with its arguments.
    @FunctionalInterface
    public interface Body {
        /// Returns one value, or an `Object[]` of any number of values.
        Object call(Arguments arguments);
    }

    /// The result of a function that returns nothing.
    public static final Object NOTHING = new Object[0];

    final Body body;

    /// A function that all runs share. Its body must keep no state.
    public Builtin(String name, Body body) {
        super(name.hashCode());
        this.body = body;
    }

    /// A function of one run, such as an iterator.
    public Builtin(Budget budget, Body body) {
        super(budget.allocateObject(128));
        this.body = body;
    }

    public static Object[] results(Object... values) {
        return values;
    }
}
