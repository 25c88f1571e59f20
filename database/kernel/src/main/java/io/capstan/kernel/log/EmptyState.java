package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// The state with which a shard in memory begins again after it has lost its rows. Its next leader
/// installs it like a snapshot of one chunk.
///
/// @param stamp later than all writes and closed timestamps of the lost history
/// @param fence a request that began until then may have taken effect in the lost history
public record EmptyState(HybridTime stamp, HybridTime fence) {
    /// Every chunk of a real state is longer.
    private static final int BYTES = 2 * Long.BYTES;

    /// No entry has the term 0, so the state vouches for no log in an election.
    public SnapshotChunk asChunk(long index, ShardDescriptor descriptor) {
        Bytes data = Bytes.ofLong(stamp.value()).concat(Bytes.ofLong(fence.value()));
        return new SnapshotChunk(index, 0, descriptor, 0, true, data);
    }

    /// Empty for the chunk of a real state.
    public static Optional<EmptyState> of(SnapshotChunk chunk) {
        Bytes data = chunk.data();
        if (data.length() != BYTES) return Optional.empty();
        return Optional.of(
                new EmptyState(
                        new HybridTime(data.longAt(0)), new HybridTime(data.longAt(Long.BYTES))));
    }
}
