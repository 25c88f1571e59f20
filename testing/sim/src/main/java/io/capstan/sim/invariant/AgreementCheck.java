package io.capstan.sim.invariant;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.sim.trace.TraceDigest;
import java.util.Map;
import java.util.TreeMap;

/// Checks that every replica of a shard applies the same command with the same outcome at the same
/// index, even when it applies it again after a crash. Tables without a leader have no such index.
public final class AgreementCheck {
    private static final int BLOCK_ENTRIES = 1_024;

    private final ViolationCollector violations;

    /// In blocks, because a recovered shard, or one in memory that begins again, skips many
    /// indexes.
    private final Map<ShardId, Map<Long, CommandDigests>> shards = new TreeMap<>();

    private boolean allowsLostEntries;

    private static final class CommandDigests {
        final long[] digests = new long[BLOCK_ENTRIES];
    }

    public AgreementCheck(ViolationCollector violations) {
        this.violations = violations;
    }

    /// For tables whose new leader may replace entries that the old one had applied. The system
    /// group must still agree.
    public void allowLostEntries() {
        allowsLostEntries = true;
    }

    public void applied(
            ActorAddress replica,
            Position at,
            HybridTime stamp,
            Command command,
            NodeOutcome outcome) {
        if (command instanceof Command.Merge || !(at instanceof Position.LogIndex)) return;
        if (allowsLostEntries && !replica.shard().equals(ShardId.SYSTEM)) return;
        CommandDigests applied =
                shards.computeIfAbsent(replica.shard(), _ -> new TreeMap<>())
                        .computeIfAbsent(at.index() / BLOCK_ENTRIES, _ -> new CommandDigests());
        int index = (int) (at.index() % BLOCK_ENTRIES);
        long digest = digest(stamp, command, outcome);
        long known = applied.digests[index];
        if (known == 0) applied.digests[index] = digest;
        else if (known != digest)
            violations.report(
                    ViolationCollector.AGREEMENT,
                    replica
                            + " applied "
                            + command.tag().id()
                            + " at index "
                            + at.index()
                            + " with "
                            + outcome
                            + ";\nanother replica, or an earlier time, applied something else there"
                            + " or with another outcome.");
    }

    private static long digest(HybridTime stamp, Command command, NodeOutcome outcome) {
        long who =
                TraceDigest.combine(
                        command.tag().id().client().value(), command.tag().id().number());
        long digest =
                TraceDigest.combine(
                        TraceDigest.combine(who, stamp.value()), TraceDigest.of(outcome));
        return digest == 0 ? 1 : digest;
    }
}
