package io.capstan.sql.store;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import org.jspecify.annotations.Nullable;

/// How a read outside a snapshot is made. Where `choice` is null, the keyspace's level applies.
public record ReadLevel(@Nullable LevelChoice choice, ReadSession session) {
    /// For the engine's own reads.
    public static ReadLevel of(@Nullable Consistency level) {
        return new ReadLevel(level == null ? null : LevelChoice.of(level), new ReadSession());
    }

    public @Nullable Consistency first() {
        return choice == null ? null : choice.first();
    }
}
