package io.capstan.lua.codec;

import io.capstan.lua.library.Library;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Machine;
import java.util.ArrayList;

/// The library `cmsgpack`: MessagePack without its binary and extension types.
public final class MessagePackLibrary {
    private MessagePackLibrary() {}

    public static Table create() {
        return new Library("cmsgpack")
                .value("_NAME", "cmsgpack")
                .function("pack", MessagePackLibrary::pack)
                .function("unpack", args -> unpack(args, Integer.MAX_VALUE, 0, false))
                .function("unpack_one", args -> unpack(args, 1, args.integer(2, 0), true))
                .function(
                        "unpack_limit",
                        args -> unpack(args, args.integer(2), args.integer(3, 0), true))
                .build();
    }

    private static Object pack(Arguments args) {
        if (args.count() == 0) {
            throw LuaError.library("bad argument #0 to 'pack' (MessagePack pack needs input.)");
        }
        var out = new TextBuffer(args.budget());
        var encoder = new MessagePackEncoder(out, args.budget());
        for (int i = 1; i <= args.count(); i++) encoder.write(args.get(i), 0);
        return out.toString();
    }

    /// With `withOffset`, the first result says where to continue, or is -1 at the end.
    private static Object unpack(Arguments args, int limit, int offset, boolean withOffset) {
        // As in Redis, these two zeros ask for all values.
        if (limit == 0 && offset == 0) return unpack(args, Integer.MAX_VALUE, 0, false);
        String input = args.string(1);
        if (offset < 0 || limit < 0) {
            throw LuaError.library(
                    "Invalid request to unpack with offset of "
                            + offset
                            + " and limit of "
                            + limit
                            + ".");
        }
        if (offset > input.length()) {
            throw LuaError.library(
                    "Start offset "
                            + offset
                            + " greater than input length "
                            + input.length()
                            + ".");
        }
        var decoder = new MessagePackDecoder(input, offset, args.budget());
        var values = new ArrayList<Object>();
        while (values.size() < limit && decoder.offset() < input.length()) {
            if (values.size() == Machine.MAX_RESULTS) {
                throw LuaError.library(
                        "too many return values at once; use unpack_one or unpack_limit instead.");
            }
            values.add(decoder.read(0));
        }
        if (withOffset)
            values.addFirst(decoder.offset() == input.length() ? -1.0 : (double) decoder.offset());
        return values.toArray();
    }
}
