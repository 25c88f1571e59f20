package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.crdt.CrdtRows;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CausalContextCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The state that all parts of a leaderless replica share: identity, policy, the other members and
/// their liveness, and the `now` and `out` of the current step.
public abstract class ReplicaState<M extends Message> {
    public static final Timer TIMEOUT = new Timer("patience");

    public final ReplicaId self;
    public final NodeId node;
    public final ReplicationOptions options;
    public final Randomness random;
    public final QuorumPolicy policy;
    public final ClusterVersion version;

    /// See [ReplicaContext]. Such a replica numbers no write and closes no time.
    public final boolean isOutdated;

    /// Starts the [ArchiveCheck] of a key.
    Consumer<Bytes> onUnchecked = _ -> {};

    /// How old a write may be. After `version_age` was raised, it grows with the kept deletions.
    public long versionAgeMillis;

    /// The newest descriptor that this replica knows; the system group decides it.
    public ShardDescriptor descriptor;

    /// All other members that hold rows; empty if this replica is not in the configuration.
    public List<Member> otherMembers;

    public boolean diskStalled;
    public ResourcePressure.Level diskLevel = ResourcePressure.Level.NORMAL;
    public CurrentTime now;
    public Outbox<M> out;

    private final long maxVersionAgeMillis;
    private long historySinceMillis;
    private long startMillis;
    private final SortedMap<NodeId, Liveness> livenessByNode = new TreeMap<>();
    private long lastCorrelationId;
    private long timeoutAtNanos = Long.MAX_VALUE;

    @SuppressWarnings("NullAway.Init") // now and out are set before every step
    protected ReplicaState(ReplicaContext context, RecoveredState recovered) {
        self = context.self();
        node = context.node();
        options = context.options();
        random = context.random();
        version = context.version();
        isOutdated = context.isOutdated();
        policy = context.policy().quorum().orElseThrow();
        maxVersionAgeMillis = context.policy().versionAge().toMillis();
        versionAgeMillis = maxVersionAgeMillis;
        descriptor = recovered.descriptor();
        for (Entry adopted : recovered.configurations())
            descriptor = ShardDescriptorCodec.INSTANCE.decode(adopted.body());
        otherMembers = othersIn(descriptor, self);
    }

    /// After this code, the router asks another replica without a pause.
    public Refusal outdatedRefusal() {
        return new Refusal(
                ErrorCode.LEVEL_UNPROVEN,
                node
                        + " has an outdated replica of "
                        + shard()
                        + ", which the others are copying; retry");
    }

    /// Uses this descriptor from now on.
    public void useDescriptor(ShardDescriptor newer) {
        descriptor = newer;
        otherMembers = othersIn(newer, self);
    }

    private static List<Member> othersIn(ShardDescriptor shard, ReplicaId self) {
        if (!shard.configuration().contains(self)) return List.of();
        return shard.holders().stream().filter(member -> !member.replica().equals(self)).toList();
    }

    public void policyChanged(PolicyChange change) {
        historySinceMillis = change.historySince().millis();
    }

    /// Publishes the protocol's coverage mark for this.
    public abstract void mark(SiblingMark mark);

    public void beginStep(CurrentTime stepNow, Outbox<M> stepOut) {
        now = stepNow;
        out = stepOut;
        if (startMillis == 0) startMillis = now.wall().millis();
        if (historySinceMillis != 0)
            versionAgeMillis =
                    Math.clamp(now.hybrid().millis() - historySinceMillis, 0, maxVersionAgeMillis);
    }

    /// The wall clock at this replica's first step.
    long startMillis() {
        return startMillis;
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

    public boolean isCatchingUp(ReplicaId member) {
        return !MembershipTransition.caughtUpReplicas(descriptor).contains(member);
    }

    /// Another member that holds rows, by its id.
    public Optional<Member> member(ReplicaId replica) {
        for (Member member : otherMembers)
            if (member.replica().equals(replica)) return Optional.of(member);
        return Optional.empty();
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

    protected Liveness livenessOf(Member member) {
        return livenessByNode.getOrDefault(member.node(), Liveness.ALIVE);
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

    public boolean hasRoomFor(Command command) {
        return diskLevel.takes(command)
                || (diskLevel.takesDeletions() && Deletions.areAllOf(command, policy.conflict()));
    }

    /// The same for the next value of a register; empty for its deletion.
    public boolean hasRoomForValue(Optional<Bytes> value) {
        return !diskLevel.isFull()
                || (diskLevel.takesDeletions() && value.map(Deletions::areRecordedIn).orElse(true));
    }

    /// The same for a value that an earlier ballot has written. A read may have to propose it
    /// again, which adds no data, and deleting a row begins with reading it.
    public boolean hasRoomToRepeat(HybridTime written, HybridTime ballot) {
        return diskLevel.takesDeletions() && ballot.isAfter(written);
    }

    public void pressureChanged(ResourcePressure pressure) {
        if (pressure.resource() != ResourcePressure.Resource.DISK) return;
        diskStalled = pressure.level() == ResourcePressure.Level.STALLED;
        diskLevel = pressure.level();
    }

    // ---- rows -------------------------------------------------------------------------------

    /// Refuses the read if one of its rows may count an update twice. Returns whether it did.
    public boolean refuseIfUnchecked(RequestId id, List<VersionedRow> rows) {
        if (policy.conflict() != ConflictRule.CRDT) return false;
        for (VersionedRow row : rows) {
            if (!ArchiveRows.isUnchecked(row)) continue;
            onUnchecked.accept(row.key());
            out.reply(id, ArchiveRows.refusal(row.key()));
            return true;
        }
        return false;
    }

    /// The values of a row that a client gets. If the table keeps concurrent values, each comes
    /// with the context of all of them.
    public List<Row> visibleRows(VersionedRow row, Query query) {
        List<RowVersion> values = row.values(now.hybrid());
        if (policy.conflict() == ConflictRule.CELLS) return List.of(CellRows.visible(row));
        if (values.isEmpty()) return List.of();
        if (policy.conflict() == ConflictRule.CRDT)
            return CrdtRows.visible(descriptor.table(), row);
        Bytes context =
                policy.conflict() == ConflictRule.LWW
                        ? Bytes.EMPTY
                        : CausalContextCodec.write(descriptor.table(), row.key(), row.seen());
        List<Row> shown = new ArrayList<>();
        for (RowVersion each : values)
            shown.add(
                    new Row(
                            row.key(),
                            each.value().orElseThrow(),
                            each.visibleTimestamp(),
                            context,
                            shownExpiry(each, query)));
        return shown;
    }

    /// A backup must tell a value that is older than the table's `ttl` from one that has it.
    private HybridTime shownExpiry(RowVersion version, Query query) {
        boolean isExempt = !policy.ttl().isZero() && version.expiry().equals(HybridTime.ZERO);
        return isExempt && query instanceof Query.Scan
                ? HybridTime.MAX
                : version.ownExpiry(policy.ttl());
    }

    // ---- timers and refusals ----------------------------------------------------------------

    /// How long a coordinator waits for the others before it answers that the outcome is unknown.
    public long timeoutNanos() {
        return 2 * options.electionTimeout().toNanos();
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

    public void refuse(RequestId id, ErrorCode code, String text) {
        out.reply(id, new Refusal(code, text));
    }

    public void schedule(Timer timer, long nanos) {
        out.schedule(timer, nanos <= 0 ? Duration.ZERO : Duration.ofNanos(nanos));
    }
}
