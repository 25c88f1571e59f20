package io.capstan.replication.quorum.state;

import io.capstan.core.Bytes;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorEvent;
import io.capstan.core.actor.Liveness;
import io.capstan.core.actor.Outbox;
import io.capstan.core.actor.ResourcePressure;
import io.capstan.core.actor.Timer;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.log.Entry;
import io.capstan.core.log.RecoveredState;
import io.capstan.core.members.MembershipTransition;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.protocol.ReplicaContext;
import io.capstan.core.protocol.ReplicationOptions;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.CurrentTime;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CausalContextCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.replication.quorum.membership.Quorums;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state that all parts of a replica share: identity, policy, the other members and their
/// liveness, and the `now` and `out` of the current step.
public final class QuorumState {
    public static final Timer TIMEOUT = new Timer("patience");
    public static final Timer HINTS = new Timer("hints");
    public static final Timer SUMMARY = new Timer("summary");
    public static final Timer COMPARE = new Timer("compare");

    public final ReplicaId self;
    public final NodeId node;
    public final ReplicationOptions options;
    final ClusterVersion version;
    public final Randomness random;
    public final QuorumPolicy policy;
    public final QuorumSizes sizes;
    public final LocalQuorums localQuorums;

    /// How old a write may be. After `version_age` was raised, it grows with the kept deletions.
    public long versionAgeMillis;

    /// The policy change that is altering the number of replicas, if any.
    public @Nullable PolicyChange resize;

    public boolean isChangingQuorums;

    /// The newest descriptor that this replica knows; the system group decides it.
    public ShardDescriptor descriptor;

    /// All other members that hold rows; empty if this replica is not in the configuration.
    public List<Member> otherMembers;

    public boolean diskStalled;
    public ResourcePressure.Level diskLevel = ResourcePressure.Level.NORMAL;
    public CurrentTime now;
    public Outbox<QuorumMessage> out;

    private Quorums quorums;
    private long historySinceMillis;
    private final SortedMap<NodeId, Liveness> livenessByNode = new TreeMap<>();
    private final EnumSet<QuorumMark> marked = EnumSet.noneOf(QuorumMark.class);
    private long lastCorrelationId;
    private long timeoutAtNanos = Long.MAX_VALUE;

    @SuppressWarnings("NullAway.Init")
    public // now and out are set before every step
    QuorumState(ReplicaContext replicaContext, RecoveredState recovered) {
        version = replicaContext.version();
        self = replicaContext.self();
        node = replicaContext.node();
        options = replicaContext.options();
        random = replicaContext.random();
        policy = replicaContext.policy().quorum().orElseThrow();
        sizes = new QuorumSizes(replicaContext.policy());
        localQuorums = new LocalQuorums(this, replicaContext.localities());
        versionAgeMillis = replicaContext.policy().versionAge().toMillis();
        ShardDescriptor newest = recovered.descriptor();
        for (Entry adopted : recovered.configurations())
            newest = ShardDescriptorCodec.INSTANCE.decode(adopted.body());
        useDescriptor(newest);
    }

    /// Uses this descriptor from now on.
    public void useDescriptor(ShardDescriptor newer) {
        descriptor = newer;
        quorums =
                resize != null && resize.keepsMajorities()
                        ? Quorums.ofMajorities(
                                newer.configuration(),
                                resize.from().replicas(),
                                resize.to().replicas())
                        : new Quorums(newer.configuration());
        otherMembers =
                newer.holders().stream()
                        .filter(member -> isInConfiguration() && !member.replica().equals(self))
                        .toList();
    }

    public void beginStep(CurrentTime stepNow, Outbox<QuorumMessage> stepOut) {
        now = stepNow;
        out = stepOut;
        if (historySinceMillis != 0)
            versionAgeMillis =
                    Math.clamp(
                            now.hybrid().millis() - historySinceMillis,
                            0,
                            sizes.policy().versionAge().toMillis());
    }

    public void policyChanged(PolicyChange change) {
        historySinceMillis = change.historySince().millis();
        isChangingQuorums = change.isChangingQuorums();
        localQuorums.policyChanged(change);
        resize = change.isResizing() ? change : null;
        useDescriptor(descriptor);
    }

    public long nanos() {
        return now.monotonicNanos();
    }

    public ShardId shard() {
        return descriptor.shard();
    }

    /// The epoch of the shard's descriptor; 0 before the first one arrives.
    public long epoch() {
        return descriptor.epoch();
    }

    private boolean isInConfiguration() {
        return descriptor.configuration().contains(self);
    }

    public boolean isMember() {
        return isMember(self);
    }

    /// Whether this replica is a member that holds rows.
    public boolean isMember(ReplicaId replica) {
        return descriptor.configuration().isVoter(replica);
    }

    /// Whether this replica is new and still catching up with the others.
    public boolean isCatchingUp() {
        return isMember() && isCatchingUp(self);
    }

    private boolean isCatchingUp(ReplicaId member) {
        return !MembershipTransition.caughtUpReplicas(descriptor).contains(member);
    }

    /// Whether this replica stores hints for others.
    public boolean isSpare(ReplicaId replica) {
        return descriptor.configuration().isSpare(replica);
    }

    /// Another member that holds rows, by its id.
    public Optional<Member> member(ReplicaId replica) {
        for (Member member : otherMembers)
            if (member.replica().equals(replica)) return Optional.of(member);
        return Optional.empty();
    }

    /// The quorum rule for the current members.
    public Quorums quorums() {
        return quorums;
    }

    /// N; while it changes, the larger of its two values.
    public int replicas() {
        return resize == null ? quorums().replicas() : sizes.policy().replicas();
    }

    public ActorAddress address(Member member) {
        return new ActorAddress(member.node(), descriptor.shard(), member.replica());
    }

    /// A number that no answer to an earlier request carries, not even to one from before a
    /// restart. `epoch` is this replica's current epoch.
    public long nextCorrelationId(long epoch) {
        return (epoch << 40) + ++lastCorrelationId;
    }

    /// The evidence for a receipt: which of the replicas in `asked` have answered.
    public ReplicaEvidence evidence(
            Collection<ReplicaId> answered,
            Collection<ReplicaId> asked,
            Optional<Duration> staleness) {
        List<NodeId> did = new ArrayList<>();
        List<NodeId> silent = new ArrayList<>();
        for (Member member : descriptor.holders()) {
            if (answered.contains(member.replica())) did.add(member.node());
            else if (asked.contains(member.replica())) silent.add(member.node());
        }
        List<NodeId> spares =
                descriptor.spares().stream()
                        .filter(spare -> answered.contains(spare.replica()))
                        .map(Member::node)
                        .toList();
        return new ReplicaEvidence(did, spares, silent, staleness);
    }

    /// The evidence for a receipt, where every member was asked.
    public ReplicaEvidence evidence(Collection<ReplicaId> answered, Optional<Duration> staleness) {
        return evidence(
                answered, descriptor.holders().stream().map(Member::replica).toList(), staleness);
    }

    // ---- liveness ---------------------------------------------------------------------------

    public void livenessChanged(NodeId peer, Liveness liveness) {
        livenessByNode.put(peer, liveness);
    }

    public boolean isDead(Member member) {
        return livenessByNode.get(member.node()) == Liveness.DEAD;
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
            for (Member member : shuffled)
                if (livenessByNode.getOrDefault(member.node(), Liveness.ALIVE) == wanted)
                    ordered.add(member);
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

    /// Which members are alive, for error messages: `alive n1, n3; not reached n2`.
    public String describeLiveness() {
        List<String> alive = new ArrayList<>(List.of(node.toString()));
        List<String> dead = new ArrayList<>();
        for (Member member : otherMembers)
            (isDead(member) ? dead : alive).add(member.node().toString());
        return "alive "
                + String.join(", ", alive)
                + (dead.isEmpty() ? "" : "; not reached " + String.join(", ", dead));
    }

    public void pressureChanged(ResourcePressure pressure) {
        if (pressure.resource() != ResourcePressure.Resource.DISK) return;
        diskStalled = pressure.level() == ResourcePressure.Level.STALLED;
        diskLevel = pressure.level();
    }

    // ---- rows -------------------------------------------------------------------------------

    /// The values of a row that a client gets. If the table keeps concurrent values, each comes
    /// with the context of all of them.
    public List<Row> visibleRows(VersionedRow row) {
        List<RowVersion> values = row.values(now.hybrid());
        if (values.isEmpty()) return List.of();
        Bytes context =
                switch (policy.conflict()) {
                    case LWW -> Bytes.EMPTY;
                    case SIBLINGS ->
                            CausalContextCodec.write(descriptor.table(), row.key(), row.seen());
                };
        List<Row> shown = new ArrayList<>();
        for (RowVersion each : values)
            shown.add(
                    new Row(
                            row.key(),
                            each.value().orElseThrow(),
                            each.visibleTimestamp(),
                            context,
                            each.ownExpiry(policy.ttl())));
        return shown;
    }

    // ---- timers, refusals, marks ------------------------------------------------------------

    /// How long a coordinator waits for the others before it answers that the outcome is unknown.
    public long timeoutNanos() {
        return 2 * options.electionTimeout().toNanos();
    }

    /// How long a mutation waits for a member's acknowledgement before it becomes a hint.
    public long hintIntervalNanos() {
        return 4 * options.heartbeatInterval().toNanos();
    }

    /// Makes the timer [#TIMEOUT] fire within `nanos`.
    public void scheduleTimeout(long nanos) {
        if (nanos() + nanos >= timeoutAtNanos) return;
        timeoutAtNanos = nanos() + nanos;
        schedule(TIMEOUT, nanos);
    }

    /// [#TIMEOUT] has fired.
    public void timeoutFired() {
        timeoutAtNanos = Long.MAX_VALUE;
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

    public void refuse(RequestId id, ErrorCode code, String text) {
        out.reply(id, new Outcome.Refused(code, text));
    }

    public void schedule(Timer timer, long nanos) {
        out.schedule(timer, nanos <= 0 ? Duration.ZERO : Duration.ofNanos(nanos));
    }

    /// Publishes a coverage mark the first time it is reached.
    public void mark(QuorumMark mark) {
        if (marked.add(mark)) out.publish(new ActorEvent.MarkReached(mark));
    }

    /// Whether the request reads each row by its own consensus.
    public boolean readsRegisters(Request request) {
        return sizes.isConditional() && request.level() instanceof Consistency.Linearizable;
    }
}
