package io.capstan.redis.script;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// The scripts that this node has compiled last, newest first.
///
/// Invariants
/// 1. No reply and no charge depends on what is here. So an entry must have the same source, and
///    not only the same SHA-1, which can be made to collide.
/// 2. Threads share the array without a lock. Entries have only final fields, so a race can lose or
///    repeat one, and nothing worse.
final class ScriptCache {
    /// Beyond either limit, the oldest entries go.
    private static final int MAX_SCRIPTS = 256;

    private static final int MAX_SOURCE_BYTES = 1 << 20;

    record Entry(Bytes source, Script script) {}

    private final @Nullable Entry[] entries = new Entry[MAX_SCRIPTS];

    Script compile(String sha, Bytes source) {
        for (Entry entry : entries)
            if (entry != null && entry.script.sha().equals(sha) && entry.source.equals(source))
                return entry.script;
        Script script = Script.compile(sha, source);
        add(new Entry(Bytes.wrap(source.toArray()), script));
        return script;
    }

    private void add(Entry added) {
        System.arraycopy(entries, 0, entries, 1, entries.length - 1);
        entries[0] = added;
        long bytes = 0;
        for (int i = 0; i < entries.length; i++) {
            Entry entry = entries[i];
            if (entry != null) bytes += entry.source.length();
            if (bytes > MAX_SOURCE_BYTES) entries[i] = null;
        }
    }
}
