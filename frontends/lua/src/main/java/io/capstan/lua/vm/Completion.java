package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import java.util.List;

/// How a protected call ended.
public sealed interface Completion {
    /// The function returned these values.
    record Returned(List<Object> values) implements Completion {
        public Object first() {
            return values.isEmpty() ? NIL : values.getFirst();
        }
    }

    /// An error ended the call while the innermost Lua function was at this line of this chunk.
    record Failed(Object error, String chunkName, int line) implements Completion {}
}
