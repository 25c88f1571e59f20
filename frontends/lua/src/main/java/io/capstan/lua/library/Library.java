package io.capstan.lua.library;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.Table;
import io.capstan.lua.vm.Builtin;

/// Builds a read-only table that all runs share.
public final class Library {
    private final String name;
    private final Table table;
    private final Budget budget = Budget.unlimited();

    public Library(String name) {
        this.name = name;
        this.table = Table.named(name);
    }

    public Library function(String key, Builtin.Body body) {
        return value(key, new Builtin(name + "." + key, body));
    }

    public Library value(String key, Object value) {
        table.set(key, value, budget);
        return this;
    }

    public Library metatable(Table metatable) {
        table.setMetatable(metatable);
        return this;
    }

    public Table build() {
        return table.freeze();
    }
}
