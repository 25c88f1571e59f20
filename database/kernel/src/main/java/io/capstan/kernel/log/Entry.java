package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;

/// One entry of a shard's log. `body` is the encoded command or configuration; it is encoded once,
/// and disk and network share the bytes.
///
/// Invariants: the index is at least 1. Along a log the index rises by one, the term never falls,
/// and the stamp rises.
public record Entry(long index, long term, HybridTime stamp, Kind kind, Bytes body) {
    /// What an entry carries.
    public enum Kind {
        /// No content: the first entry of a new leader.
        NOOP,
        /// A [io.capstan.core.request.Command], encoded by `core.wire.CommandCodec`.
        COMMAND,
        /// A [io.capstan.core.shard.ShardDescriptor] whose configuration takes effect with this
        /// entry, encoded as a `core.wire.ConfigurationBody`.
        CONFIGURATION
    }

    /// The approximate size of the entry in memory, in a frame and on disk, in bytes.
    public int weight() {
        return body.length() + 48;
    }

    @Override
    public String toString() {
        return term + "/" + index + " " + kind;
    }
}
