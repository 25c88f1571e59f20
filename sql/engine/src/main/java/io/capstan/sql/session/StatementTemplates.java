package io.capstan.sql.session;

import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.type.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// What the sessions of a node have learnt about the shapes of their [SharedPlans]. Many threads
/// call it at once. It has no plans, because these hold their session's tables and functions.
///
/// Invariant: a template only says how a text parses. Each session binds it with its own names,
/// settings and rights.
final class StatementTemplates {
    /// Beyond either, the templates that were used longest ago are forgotten.
    static final int MAX_TEMPLATES = 1024;

    static final long MAX_BYTES = 4 << 20;

    /// Whether a constant can be a parameter depends on what the names mean, so that is in the key.
    record Key(
            SharedPlans.Key statement,
            String database,
            long catalogVersion,
            String user,
            List<String> searchPath) {}

    private final SequenceBlocks.Mutex mutex;
    private final SequencedMap<Key, StatementTemplate> templates =
            new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    StatementTemplates(SequenceBlocks.Mutex mutex) {
        this.mutex = mutex;
    }

    Optional<StatementTemplate> find(Key key) {
        return mutex.exclusively(() -> Optional.ofNullable(templates.get(key)));
    }

    /// Null removes the template.
    void put(Key key, @Nullable StatementTemplate template) {
        var _ =
                mutex.exclusively(() -> {
                    remove(key);
                    if (template != null) add(key, template);
                    return bytes;
                });
    }

    private void add(Key key, StatementTemplate template) {
        templates.put(key, template);
        bytes += sizeBytes(key, template);
        while (templates.size() > MAX_TEMPLATES || bytes > MAX_BYTES)
            remove(templates.firstEntry().getKey());
    }

    private void remove(Key key) {
        StatementTemplate removed = templates.remove(key);
        if (removed != null) bytes -= sizeBytes(key, removed);
    }

    private static long sizeBytes(Key key, StatementTemplate template) {
        long size = template.sizeBytes();
        for (String schema : key.searchPath()) size += Values.sizeBytes(schema);
        return size;
    }
}
