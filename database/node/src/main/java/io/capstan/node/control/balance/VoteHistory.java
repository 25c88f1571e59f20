package io.capstan.node.control.balance;

import io.capstan.core.id.NodeId;
import io.capstan.placement.balance.BalanceOptions;
import java.util.Optional;

/// Whether a shard commits together with others. That counts once its leaders have reported it for
/// `balance.delay`, and until the hold time after their last report. So neither a burst nor a pause
/// moves leaders.
final class VoteHistory {
    private Optional<NodeId> coordinator = Optional.empty();
    private long firstNanos;
    private long lastNanos;

    /// Takes this round's report. Returns the latest coordinator while the shard counts.
    Optional<NodeId> update(Optional<NodeId> reported, BalanceOptions options, long nowNanos) {
        if (reported.isPresent()) {
            if (coordinator.isEmpty()) firstNanos = nowNanos;
            lastNanos = nowNanos;
            coordinator = reported;
        }
        boolean isSteady = lastNanos - firstNanos >= options.delay().toNanos();
        if (nowNanos - lastNanos > (isSteady ? options.holdTime().toNanos() : 0))
            coordinator = Optional.empty();
        return isSteady ? coordinator : Optional.empty();
    }
}
