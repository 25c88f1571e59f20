package io.capstan.lua.codec;

import io.capstan.lua.library.Library;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Userdata;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;

/// The library `cjson`, as the manual of Lua CJSON 2.1 describes it.
public final class JsonLibrary {
    private JsonLibrary() {}

    public static Table create() {
        return new Library("cjson")
                .value("_NAME", "cjson")
                .value("_VERSION", "2.1.0")
                .value("null", Userdata.NULL)
                .function("encode", JsonLibrary::encode)
                .function("decode", JsonLibrary::decode)
                .function("encode_sparse_array", JsonLibrary::sparseArrays)
                .function("encode_max_depth", JsonLibrary::encodeDepth)
                .function("decode_max_depth", JsonLibrary::decodeDepth)
                .function("encode_number_precision", JsonLibrary::precision)
                .function("encode_invalid_numbers", JsonLibrary::encodeInvalidNumbers)
                .function("decode_invalid_numbers", JsonLibrary::decodeInvalidNumbers)
                .function("encode_keep_buffer", JsonLibrary::keepBuffer)
                .build();
    }

    private static Object encode(Arguments args) {
        if (args.count() != 1) throw args.bad(1, "expected 1 argument");
        return new JsonEncoder(settings(args), args.budget()).encode(args.get(1));
    }

    private static Object decode(Arguments args) {
        if (args.count() != 1) throw args.bad(1, "expected 1 argument");
        return new JsonDecoder(args.string(1), settings(args), args.budget()).decode();
    }

    private static Object sparseArrays(Arguments args) {
        JsonSettings settings = settings(args);
        settings.convertsSparse = flag(args, settings.convertsSparse);
        settings.sparseRatio = integer(args, 2, settings.sparseRatio, 0, Integer.MAX_VALUE);
        settings.sparseSafe = integer(args, 3, settings.sparseSafe, 0, Integer.MAX_VALUE);
        return Builtin.results(
                settings.convertsSparse,
                (double) settings.sparseRatio,
                (double) settings.sparseSafe);
    }

    private static Object encodeDepth(Arguments args) {
        JsonSettings settings = settings(args);
        settings.encodeDepth = depth(args, settings.encodeDepth);
        return (double) settings.encodeDepth;
    }

    private static Object decodeDepth(Arguments args) {
        JsonSettings settings = settings(args);
        settings.decodeDepth = depth(args, settings.decodeDepth);
        return (double) settings.decodeDepth;
    }

    private static Object precision(Arguments args) {
        JsonSettings settings = settings(args);
        settings.precision = integer(args, 1, settings.precision, 1, 14);
        return (double) settings.precision;
    }

    private static Object encodeInvalidNumbers(Arguments args) {
        JsonSettings settings = settings(args);
        settings.encodesInvalidNumbers = flag(args, settings.encodesInvalidNumbers);
        return settings.encodesInvalidNumbers;
    }

    private static Object decodeInvalidNumbers(Arguments args) {
        JsonSettings settings = settings(args);
        settings.decodesInvalidNumbers = flag(args, settings.decodesInvalidNumbers);
        return settings.decodesInvalidNumbers;
    }

    private static Object keepBuffer(Arguments args) {
        JsonSettings settings = settings(args);
        settings.keepsBuffer = flag(args, settings.keepsBuffer);
        return settings.keepsBuffer;
    }

    private static int depth(Arguments args, int current) {
        return Math.min(JsonSettings.MAX_DEPTH, integer(args, 1, current, 1, Integer.MAX_VALUE));
    }

    private static int integer(Arguments args, int position, int current, int min, int max) {
        int value = args.integer(position, current);
        if (value < min || value > max)
            throw args.bad(1, "expected integer between " + min + " and " + max);
        return value;
    }

    private static boolean flag(Arguments args, boolean current) {
        if (args.isNil(1)) return current;
        if (args.get(1) instanceof Boolean flag) return flag;
        String option = args.string(1);
        if (option.equals("on") || option.equals("off")) return option.equals("on");
        throw args.bad(1, "invalid option '" + option + "'");
    }

    private static JsonSettings settings(Arguments args) {
        return args.machine().attachment(JsonSettings.class);
    }
}
