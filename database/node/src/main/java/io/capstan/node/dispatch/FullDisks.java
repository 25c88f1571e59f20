package io.capstan.node.dispatch;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The other nodes whose disks are full, as their replicas' messages say
/// ([io.capstan.core.wire.Envelope#DISK_FULL]).
///
/// A follower must store all that its leader sends, even if it uses up the space that is reserved
/// for deletions. So the leader refuses writes while the shard cannot do without full members.
/// While only a few are, writes continue, and those members catch up later.
final class FullDisks {
    /// How long a message counts. Afterwards some writes pass, and the answers to them tell again:
    /// an idle shard sends none.
    private static final long VALID_NANOS = 1_000_000_000L;

    private final TreeMap<NodeId, Long> fullUntilNanos = new TreeMap<>();

    /// A replica on this node sent a message.
    void update(NodeId node, boolean isFull, long nowNanos) {
        if (isFull) fullUntilNanos.put(node, nowNanos + VALID_NANOS);
        else if (!fullUntilNanos.isEmpty()) fullUntilNanos.remove(node);
    }

    /// The reason to refuse a request to the leader of this shard; empty if it is accepted.
    Optional<Refusal> refusal(
            Request request,
            TablePolicy policy,
            ShardDescriptor shard,
            ShardPrograms programs,
            long nowNanos) {
        if (fullUntilNanos.isEmpty() || shard.shard().equals(ShardId.SYSTEM))
            return Optional.empty();
        if (!(request.operation() instanceof Command command)) return Optional.empty();
        fullUntilNanos.values().removeIf(until -> until <= nowNanos);
        List<NodeId> full =
                shard.members().stream()
                        .map(Member::node)
                        .filter(fullUntilNanos::containsKey)
                        .toList();
        if (continuesWithout(full, policy, shard) || programs.freesSpace(command))
            return Optional.empty();
        return Refusal.refused(
                ErrorCode.DISK_FULL,
                "the disks of "
                        + full
                        + " are full, and without them "
                        + shard.shard()
                        + " has no quorum; delete rows, drop tables or free space there,"
                        + " then retry");
    }

    /// Where majorities decide, learners count too, since they are about to vote.
    private static boolean continuesWithout(
            List<NodeId> full, TablePolicy policy, ShardDescriptor shard) {
        if (full.isEmpty()) return true;
        return policy.describesProtocol()
                ? Protocols.REGISTRY.serves(policy, shard, node -> !full.contains(node))
                : 2 * full.size() < shard.members().size();
    }
}
