package io.capstan.node.handshake;

import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the peers' verdicts on this process, and decides when it enters its next [StartStage].
///
/// Silent peers only delay a start: a node that returns during a partition must serve. The
/// exception is a copied folder, whose original may be serving on the other side.
final class StartProgress {
    /// How long a process waits for the first answer.
    static final long FIRST_ANSWER_NANOS = 2_000_000_000L;

    /// How long each stage waits for the remaining peers once one has answered.
    private static final long OTHER_ANSWERS_NANOS = 300_000_000L;

    /// How long an objection counts if its peer stops answering.
    private static final long OBJECTION_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final Catalog catalog;
    private final SortedSet<NodeId> answered = new TreeSet<>();
    private final SortedSet<NodeId> acceptedBy = new TreeSet<>();
    private final SortedMap<NodeId, Long> objectsUntilNanos = new TreeMap<>();
    private StartStage stage;
    private long waitUntilNanos = Long.MAX_VALUE;

    StartProgress(NodeId self, Catalog catalog, StartStage first) {
        this.self = self;
        this.catalog = catalog;
        stage = first;
    }

    StartStage stage() {
        return stage;
    }

    boolean isAcceptedBy(NodeId peer) {
        return acceptedBy.contains(peer);
    }

    void verdictReceived(NodeId peer, HandshakeVerdict verdict, long nowNanos) {
        answered.add(peer);
        waitUntilNanos = Math.min(waitUntilNanos, nowNanos + OTHER_ANSWERS_NANOS);
        boolean accepted = verdict instanceof HandshakeVerdict.Accepted;
        if (accepted) acceptedBy.add(peer);
        else acceptedBy.remove(peer);
        if (accepted || verdict instanceof HandshakeVerdict.NoObjection)
            objectsUntilNanos.remove(peer);
        else objectsUntilNanos.put(peer, nowNanos + OBJECTION_NANOS);
    }

    /// Enters the next stage if that is due, and returns whether it did. `asked`: the nodes that
    /// may answer.
    boolean advance(Set<NodeId> asked, boolean needsConfirmation, long nowNanos) {
        waitUntilNanos = Math.min(waitUntilNanos, nowNanos + FIRST_ANSWER_NANOS);
        objectsUntilNanos.values().removeIf(until -> until <= nowNanos);
        if (!objectsUntilNanos.isEmpty()) return false;
        boolean timeIsUp = nowNanos >= waitUntilNanos;
        boolean due =
                switch (stage) {
                    case ASKING -> timeIsUp || answered.containsAll(asked);
                    case CLAIMING ->
                            (timeIsUp || acceptedBy.containsAll(answered))
                                    && (!needsConfirmation || missingConfirmations().isEmpty());
                    case SERVING -> false;
                };
        if (!due) return false;
        stage = stage == StartStage.ASKING ? StartStage.CLAIMING : StartStage.SERVING;
        waitUntilNanos = nowNanos + OTHER_ANSWERS_NANOS;
        return true;
    }

    /// The peers with which another process of this node could still form a quorum of a shard.
    SortedSet<NodeId> missingConfirmations() {
        SortedSet<NodeId> missing = new TreeSet<>();
        for (ShardDescriptor shard : catalog.shards()) {
            if (shard.replicaOn(self).isEmpty()) continue;
            List<NodeId> silent =
                    shard.members().stream()
                            .filter(member -> shard.configuration().isVoter(member.replica()))
                            .map(Member::node)
                            .filter(node -> !node.equals(self) && !acceptedBy.contains(node))
                            // After a recovery, leaderless shards still list the removed nodes.
                            .filter(node -> !catalog.isRemoved(node))
                            .toList();
            if (silent.size() + 1 >= smallestQuorum(shard)) missing.addAll(silent);
        }
        return missing;
    }

    /// The leader of some protocols goes on with less than a majority.
    private int smallestQuorum(ShardDescriptor shard) {
        int majority = shard.configuration().voters().size() / 2 + 1;
        return catalog.guarantees(shard.table())
                .filter(its ->
                        its.policy().describesProtocol()
                                && TableProtocol.of(its.policy()).has(Trait.LEADER))
                .map(its -> Math.min(majority, its.writeQuorum()))
                .orElse(majority);
    }
}
