package io.capstan.redis.script;

import io.capstan.core.Bytes;
import io.capstan.redis.store.Database;
import java.util.Map;
import java.util.TreeMap;

/// The scripts that one run of the shard program has used. It bounds what that run compiles.
///
/// A charge must not depend on the [ScriptCache], and the full price of compiling would be too much
/// for every call of a cached script. So a run compiles each script at most once, and pays the full
/// price only for source beyond [#CHEAP_BYTES].
final class UsedScripts {
    private static final int CHEAP_BYTES = 256 << 10;

    /// Compiling one byte of the densest source costs so many units of the database's budget.
    private static final int UNITS_PER_COMPILED_BYTE = 4;

    /// Hashing and comparing so much source costs one unit.
    private static final int COMPARED_BYTES_PER_UNIT = 8;

    private final Map<String, ScriptCache.Entry> bySha = new TreeMap<>();
    private long compiledBytes;

    Script compile(String sha, Bytes source, ScriptCache cache, Database database) {
        database.spend(source.length() / COMPARED_BYTES_PER_UNIT);
        ScriptCache.Entry used = bySha.get(sha);
        if (used != null && used.source().equals(source)) return used.script();
        compiledBytes += source.length();
        long dearBytes = Math.clamp(compiledBytes - CHEAP_BYTES, 0, source.length());
        database.spend(UNITS_PER_COMPILED_BYTE * dearBytes);
        Script script = cache.compile(sha, source);
        bySha.put(sha, new ScriptCache.Entry(source, script));
        return script;
    }
}
