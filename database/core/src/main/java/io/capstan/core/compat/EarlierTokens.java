package io.capstan.core.compat;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.shard.Position;

/// The token of an older client has only a time where a newer one has a causal past.
public final class EarlierTokens {
    private EarlierTokens() {}

    /// The position of `own`, of the same kind as that of `other`.
    public static Position comparable(ReadPosition own, ReadPosition other) {
        return other.position() instanceof Position.CausalPast
                        && !(own.position() instanceof Position.CausalPast)
                ? own.asTimeOnly().position()
                : own.position();
    }
}
