package io.capstan.redis.script;

import io.capstan.core.Bytes;
import io.capstan.lua.Lua;
import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Texts;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// A compiled script. It is immutable.
///
/// @param sha the SHA-1 of the source, in lower case
record Script(String sha, Access access, Prototype chunk) {
    /// What a first line such as `#!lua flags=no-writes` declares.
    enum Access {
        UNDECLARED,
        READS,
        WRITES
    }

    /// A longer script is refused. This bounds the time and memory of compiling.
    static final int MAX_SOURCE_BYTES = 512 << 10;

    /// Only `no-writes` has an effect.
    private static final List<String> FLAGS =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    static void requireFits(Bytes source) {
        if (source.length() > MAX_SOURCE_BYTES)
            throw RedisError.of("a script has at most " + MAX_SOURCE_BYTES + " bytes");
    }

    /// Throws [RedisError] if the source is no script.
    static Script compile(String sha, Bytes source) {
        String text = Texts.of(source);
        int start = text.startsWith("#!") ? text.indexOf('\n') : 0;
        if (start < 0) throw RedisError.of("Invalid script shebang");
        Access access = start == 0 ? Access.UNDECLARED : declaredAccess(text.substring(2, start));
        try {
            Prototype chunk = Lua.compile(text.substring(start), "user_script", Budget.unlimited());
            return new Script(sha, access, chunk);
        } catch (LuaError error) {
            throw RedisError.of("Error compiling script (new function): " + error.value());
        }
    }

    private static Access declaredAccess(String shebang) {
        List<String> parts = List.of(shebang.stripTrailing().split("\\s+", -1));
        if (!parts.getFirst().equalsIgnoreCase("lua"))
            throw RedisError.of("Could not find scripting engine '" + parts.getFirst() + "'");
        Access access = Access.WRITES;
        for (String option : parts.subList(1, parts.size())) {
            if (!option.startsWith("flags="))
                throw RedisError.of("Unknown lua shebang option: " + option);
            for (String flag : option.substring("flags=".length()).split(",", -1)) {
                if (flag.equals("no-writes")) access = Access.READS;
                if (!flag.isEmpty() && !FLAGS.contains(flag))
                    throw RedisError.of("Unexpected flag in script shebang: " + flag);
            }
        }
        return access;
    }

    static String sha1(Bytes bytes) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            bytes.addTo(digest);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-1", e);
        }
    }
}
