package io.capstan.replication.quorum.state;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.merge.ReplicaState;
import io.capstan.replication.merge.SiblingMark;
import io.capstan.replication.quorum.membership.Quorums;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The state that all parts of a replica share, with the quorums of its members and its policy.
public final class QuorumState extends ReplicaState<QuorumMessage> {
    public static final Timer HINTS = new Timer("hints");
    public static final Timer SUMMARY = new Timer("summary");
    public static final Timer COMPARE = new Timer("compare");
    public static final Timer LOST_WRITES = new Timer("lost-writes");

    public final QuorumSizes sizes;
    public final LocalQuorums localQuorums;
    private final BiPredicate<ShardDescriptor, NodeId> mustHandOver;

    /// The policy change that is altering the number of replicas, if any.
    public @Nullable PolicyChange resize;

    public boolean isChangingQuorums;

    /// Whether others may hold writes of this replica that it has lost in a crash. It then closes
    /// no time.
    public boolean mayHaveLostWrites;

    private Quorums quorums;
    private final EnumSet<QuorumMark> marked = EnumSet.noneOf(QuorumMark.class);

    public QuorumState(ReplicaContext replicaContext, RecoveredState recovered) {
        super(replicaContext, recovered);

        sizes = new QuorumSizes(replicaContext.policy());
        localQuorums = new LocalQuorums(this, replicaContext.localities());
        mustHandOver = replicaContext.mustHandOver();
        quorums = new Quorums(descriptor.configuration());
    }

    @Override
    public void useDescriptor(ShardDescriptor newer) {
        super.useDescriptor(newer);
        quorums =
                resize != null && resize.keepsMajorities()
                        ? Quorums.ofMajorities(
                                newer.configuration(),
                                resize.from().replicas(),
                                resize.to().replicas())
                        : new Quorums(newer.configuration());
    }

    @Override
    public void policyChanged(PolicyChange change) {
        super.policyChanged(change);
        isChangingQuorums = change.isChangingQuorums();
        localQuorums.policyChanged(change);
        resize = change.isResizing() ? change : null;
        useDescriptor(descriptor);
    }

    /// Whether this replica stores hints for others.
    public boolean isSpare(ReplicaId replica) {
        return descriptor.configuration().isSpare(replica);
    }

    /// Whether this member is leaving, and may hold the only copy of a write.
    public boolean mustHandOver(Member member) {
        return !descriptor.configuration().voters().contains(member.replica())
                && mustHandOver.test(descriptor, member.node());
    }

    /// The quorum rule for the current members.
    public Quorums quorums() {
        return quorums;
    }

    /// N; while it changes, the larger of its two values.
    public int replicas() {
        return resize == null ? quorums().replicas() : sizes.policy().replicas();
    }

    /// The other members: those believed alive first, and members that are catching up last. Within
    /// each group the nearest come first, and equally near ones at random, so that load spreads.
    public List<Member> membersByPreference() {
        List<Member> shuffled = new ArrayList<>(otherMembers);
        for (int i = shuffled.size() - 1; i > 0; i--) {
            int at = random.below(i + 1);
            Member moved = shuffled.get(at);
            shuffled.set(at, shuffled.get(i));
            shuffled.set(i, moved);
        }
        shuffled.sort(
                Comparator.comparing(Member::node, localQuorums.localities().nearestTo(node)));
        List<Member> ordered = new ArrayList<>();
        for (Liveness wanted : Liveness.values())
            for (Member member : shuffled) if (livenessOf(member) == wanted) ordered.add(member);
        // A member that is still catching up holds little.
        ordered.sort((one, other) ->
                Boolean.compare(isCatchingUp(one.replica()), isCatchingUp(other.replica())));
        return ordered;
    }

    /// Whether the members that are not dead, including this one, can form a quorum.
    public boolean hasLiveQuorum(int needed) {
        List<ReplicaId> alive = new ArrayList<>(List.of(self));
        for (Member member : otherMembers) if (!isDead(member)) alive.add(member.replica());
        return quorums().isQuorum(alive, needed);
    }

    /// How long a mutation waits for a member's acknowledgement before it becomes a hint.
    public long hintIntervalNanos() {
        return 4 * options.heartbeatInterval().toNanos();
    }

    /// Whether a mutation sent at that time is too old to accept: it might undo a later deletion
    /// that is already forgotten.
    public boolean isTooOld(Watermark mark) {
        return isTooOld(mark.sentTime());
    }

    public boolean isTooOld(HybridTime sent) {
        boolean late = now.hybrid().millis() - sent.millis() > versionAgeMillis;
        if (late) mark(QuorumMark.TOO_OLD);
        return late;
    }

    @Override
    public void mark(SiblingMark mark) {
        mark(
                switch (mark) {
                    case SIBLINGS_KEPT -> QuorumMark.SIBLINGS_KEPT;
                    case SIBLINGS_FULL -> QuorumMark.SIBLINGS_FULL;
                    case CONTEXT_AHEAD -> QuorumMark.CONTEXT_AHEAD;
                });
    }

    /// Publishes a coverage mark the first time it is reached.
    public void mark(QuorumMark mark) {
        if (marked.add(mark)) out.publish(new ActorEvent.MarkReached(mark));
    }

    /// The request at the level at which it is served ([QuorumSizes#readsLinearizably]).
    public Request atServedLevel(Request request) {
        if (request.level() instanceof Consistency.Linearizable
                || !(request.operation() instanceof Query)
                || !sizes.readsLinearizably(request.level())) return request;
        Request raised = request.withLevel(Consistency.LINEARIZABLE);
        return request.replicaCount().isLocal()
                ? raised.withReplicaCount(ReplicaCount.AS_TABLE)
                : raised;
    }

    /// Whether the request reads each row by its own consensus.
    public boolean readsRegisters(Request request) {
        return sizes.isConditional() && request.level() instanceof Consistency.Linearizable;
    }
}
