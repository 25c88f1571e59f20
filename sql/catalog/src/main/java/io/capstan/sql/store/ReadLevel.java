package io.capstan.sql.store;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import org.jspecify.annotations.Nullable;

/// How a read outside a snapshot is made. Where `choice` is null, the keyspace's level applies.
///
/// @param isForWrite whether it finds the whole rows that its statement writes. It then needs the
///   newest ones, if the keyspace can tell which those are.
public record ReadLevel(@Nullable LevelChoice choice, ReadSession session, boolean isForWrite) {
    public ReadLevel(@Nullable LevelChoice choice, ReadSession session) {
        this(choice, session, false);
    }

    public ReadLevel forWrite() {
        return new ReadLevel(choice, session, true);
    }

    public ReadLevel at(LevelChoice other) {
        return new ReadLevel(other, session, isForWrite);
    }

    public ReadLevel withoutToken() {
        return new ReadLevel(choice, session.withoutToken(), isForWrite);
    }

    /// For the engine's own reads.
    public static ReadLevel of(@Nullable Consistency level) {
        return new ReadLevel(level == null ? null : LevelChoice.of(level), new ReadSession());
    }

    public @Nullable Consistency first() {
        return choice == null ? null : choice.first();
    }
}
