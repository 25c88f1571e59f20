package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// A condition on a key that must hold for a [Command.ConditionalWrite] to take effect.
public sealed interface Condition {
    Bytes key();

    /// Whether the condition holds for the key's row; `actual` is empty if the key has no row.
    default boolean holds(Optional<Row> actual) {
        return switch (this) {
            case Exists unused -> actual.isPresent();
            case Absent unused -> actual.isEmpty();
            case ValueIs is -> actual.isPresent() && actual.get().value().equals(is.value());
            case VersionIs is -> actual.isPresent() && actual.get().version().equals(is.version());
        };
    }

    /// The key has a value.
    record Exists(Bytes key) implements Condition {}

    /// The key has no value.
    record Absent(Bytes key) implements Condition {}

    /// The key has exactly this value.
    record ValueIs(Bytes key, Bytes value) implements Condition {}

    /// The key's newest version has this stamp.
    record VersionIs(Bytes key, HybridTime version) implements Condition {}
}
