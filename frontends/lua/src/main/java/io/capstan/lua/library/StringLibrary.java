package io.capstan.lua.library;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Machine;

/// The library `string`, in the C locale. Lua 5.1 reference manual 5.4.
public final class StringLibrary {
    private StringLibrary() {}

    public static Table create() {
        return new Library("string")
                .function("byte", StringLibrary::bytes)
                .function("char", StringLibrary::fromBytes)
                .function("find", Searching::find)
                .function("format", StringFormat::format)
                .function("gfind", Searching::matches)
                .function("gmatch", Searching::matches)
                .function("gsub", Searching::substitute)
                .function("len", args -> (double) args.string(1).length())
                .function("lower", args -> changeCase(args, 'A', 'Z'))
                .function("match", Searching::match)
                .function("rep", StringLibrary::repeat)
                .function("reverse", StringLibrary::reverse)
                .function("sub", StringLibrary::substring)
                .function("upper", args -> changeCase(args, 'a', 'z'))
                .build();
    }

    /// Counts a negative position from the end. The result is not negative.
    static int absolute(int position, String text) {
        return position >= 0 ? position : Math.max(0, text.length() + position + 1);
    }

    private static Object bytes(Arguments args) {
        String text = args.string(1);
        int position = absolute(args.integer(2, 1), text);
        int last = Math.min(absolute(args.integer(3, position), text), text.length());
        int first = Math.max(position, 1);
        int count = Math.max(0, last - first + 1);
        if (count > Machine.MAX_RESULTS)
            throw LuaError.library("stack overflow (string slice too long)");
        args.budget().steps(count);
        var values = new Object[count];
        for (int i = 0; i < count; i++) values[i] = (double) text.charAt(first - 1 + i);
        return values;
    }

    private static Object fromBytes(Arguments args) {
        var text = new TextBuffer(args.budget());
        for (int i = 1; i <= args.count(); i++) {
            int code = args.integer(i);
            if (code < 0 || code > 255) throw args.bad(i, "invalid value");
            text.append((char) code);
        }
        return text.toString();
    }

    private static Object changeCase(Arguments args, char first, char last) {
        String text = args.string(1);
        args.budget().allocateString(text.length());
        args.budget().scan(text.length());
        byte[] bytes = text.getBytes(ISO_8859_1);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] >= first && bytes[i] <= last) bytes[i] = (byte) (bytes[i] ^ 0x20);
        }
        return new String(bytes, ISO_8859_1);
    }

    private static Object repeat(Arguments args) {
        String text = args.string(1);
        int count = Math.max(0, args.integer(2));
        args.budget().allocateString((long) text.length() * count);
        return text.repeat(count);
    }

    private static Object reverse(Arguments args) {
        String text = args.string(1);
        args.budget().allocateString(text.length());
        args.budget().scan(text.length());
        return new StringBuilder(text).reverse().toString();
    }

    private static Object substring(Arguments args) {
        String text = args.string(1);
        int first = Math.max(absolute(args.integer(2), text), 1);
        int last = Math.min(absolute(args.integer(3, -1), text), text.length());
        return first > last ? "" : args.budget().substring(text, first - 1, last);
    }
}
