package io.capstan.node.recovery;

import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Optional;

/// A shard after the recovery: its row, and what it may have lost. `source` is the copy whose rows
/// it takes over; a leaderless or empty shard has none. `unreliable`: the rows that damage may have
/// taken.
record RecoveredShard(
        ShardDescriptor row, Optional<ShardCopy> source, Loss loss, List<KeyRange> unreliable) {
    enum Loss {
        /// Every acknowledged write has reached a survivor.
        NONE,
        /// The lost nodes may have acknowledged writes that no survivor has.
        LATEST_WRITES,
        /// No survivor has these keys, so the shard begins empty.
        ALL_ROWS
    }
}
