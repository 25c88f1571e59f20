package io.capstan.lua.library;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.ChunkCompiler;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import io.capstan.lua.vm.Completion;
import io.capstan.lua.vm.LuaFunction;

/// `loadstring` and `load`. They accept only source text, and charge for compiling it.
final class Loading {
    private static final int MAX_NAME_BYTES = 59;
    private static final int MAX_QUOTED_BYTES = 63;

    private Loading() {}

    static Object loadString(Arguments args) {
        String source = args.string(1);
        return compile(source, args.string(2, source), args);
    }

    static Object load(Arguments args) {
        LuaFunction reader = args.function(1);
        String name = args.string(2, "=(load)");
        var source = new TextBuffer(args.budget());
        while (true) {
            switch (args.machine().protectedCall(reader)) {
                case Completion.Failed failed -> {
                    return Builtin.results(NIL, failed.error());
                }
                case Completion.Returned returned -> {
                    Object value = returned.first();
                    String piece = value == NIL ? "" : Values.toText(value, args.budget());
                    if (piece == null)
                        return Builtin.results(NIL, "reader function must return a string");
                    if (piece.isEmpty()) return compile(source.toString(), name, args);
                    source.append(piece);
                }
            }
        }
    }

    private static Object compile(String source, String name, Arguments args) {
        try {
            return args.machine()
                    .load(ChunkCompiler.compile(source, chunkName(name), args.budget()));
        } catch (LuaError syntaxError) {
            return Builtin.results(NIL, syntaxError.value());
        }
    }

    /// A name after `=` or `@` stands as it is. Any other is source, and its beginning is quoted.
    private static String chunkName(String name) {
        if (name.startsWith("=") || name.startsWith("@")) {
            return name.substring(1, Math.min(name.length(), 1 + MAX_NAME_BYTES));
        }
        int end = 0;
        int limit = Math.min(name.length(), MAX_QUOTED_BYTES);
        while (end < limit && name.charAt(end) != '\n' && name.charAt(end) != '\r') end++;
        return "[string \"" + name.substring(0, end) + (end < name.length() ? "..." : "") + "\"]";
    }
}
