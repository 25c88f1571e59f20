package io.capstan.lua.compiler;

import org.jspecify.annotations.Nullable;

/// A local variable during compilation.
final class Local {
    final String name;
    final int slot;

    /// How many functions enclose the one that declares it.
    final int functionDepth;

    /// The variable that has this name again when this one's scope ends.
    final @Nullable Local shadowed;

    /// Whether a closure uses it. That is known only at the end of its scope.
    boolean captured;

    Local(String name, int slot, int functionDepth, @Nullable Local shadowed) {
        this.name = name;
        this.slot = slot;
        this.functionDepth = functionDepth;
        this.shadowed = shadowed;
    }
}
