package io.capstan.replication.quorum.repair;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Makes the replicas hold the same mutations, whatever was lost on the way. They send each other
/// summaries of what they hold, as intervals, and fetch what they lack. The size of a summary
/// depends on the number of gaps, not on the number of rows.
///
/// A member is *settled* once both sides have reported the same mutations and nothing has arrived
/// since. A timer runs while a member that is not dead is unsettled; an idle shard has none.
///
/// Cassandra's CEP-45 (mutation tracking); DeCandia et al., "Dynamo" (2007), section 4.7.
public final class AntiEntropy {
    /// The most bytes of rows in one batch of mutations, by weight.
    private static final int BATCH_BYTES = 256 << 10;

    private static final long MEAN_HEARTBEATS = 10;

    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final MerkleSync merkleSync;
    private final SortedSet<ReplicaId> agreeingMembers = new TreeSet<>();

    /// Members that have reported in this epoch that they lack its event in [DepartedReplicas].
    private final SortedSet<ReplicaId> lackingDepartedEvents = new TreeSet<>();

    /// When each member last reported exactly the mutations that are held here, by its own clock.
    private final SortedMap<ReplicaId, HybridTime> lastAgreement = new TreeMap<>();

    private final Map<Long, ActorAddress> fetching = new LinkedHashMap<>();
    private boolean timerSet;

    public AntiEntropy(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            MerkleSync merkleSync) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.merkleSync = merkleSync;
    }

    /// The members have changed. A new replica compares its rows with those of all of them.
    public void membersChanged() {
        lackingDepartedEvents.clear();
        if (state.isCatchingUp()) merkleSync.scheduleAll();
        resetAgreement();
    }

    /// This replica holds more mutations, or a member is alive again: no member is known to agree
    /// any more.
    public void resetAgreement() {
        agreeingMembers.clear();
        scheduleTimer(intervalNanos());
    }

    /// A member is alive again: it gets a summary at once.
    public void memberRecovered(ReplicaId member) {
        agreeingMembers.remove(member);
        timerSet = false;
        scheduleTimer(0);
    }

    public boolean haveAllAgreed() {
        for (Member member : state.otherMembers)
            if (!agreeingMembers.contains(member.replica()) && !state.isDead(member)) return false;
        return true;
    }

    private void scheduleTimer(long nanos) {
        if (timerSet || state.otherMembers.isEmpty()) return;
        timerSet = true;
        state.schedule(QuorumState.SUMMARY, nanos);
    }

    private long intervalNanos() {
        long mean = MEAN_HEARTBEATS * state.options.heartbeatInterval().toNanos();
        return mean / 2 + state.random.below(mean);
    }

    public void timerFired() {
        timerSet = false;
        for (Member member : state.otherMembers)
            if (!agreeingMembers.contains(member.replica()) && !state.isDead(member))
                sendSummary(state.address(member), true);
        if (!haveAllAgreed()) scheduleTimer(intervalNanos());
    }

    /// Sends a summary. `asks`: the member is to answer with its own.
    public void sendSummary(ActorAddress to, boolean asks) {
        log.sendWhenEpochIsDurable(
                to,
                new QuorumMessage.Summary(
                        log.heldMutations().copy(), closedTimestamps.ownWatermark(), asks));
    }

    /// A member has sent its summary.
    public void summaryReceived(ActorAddress from, QuorumMessage.Summary theirs) {
        ReplicaId member = from.replica();
        recoverDepartedEvents(member, theirs.held());
        DotSet missing = DepartedReplicas.withoutShardEvents(log.missingHere(theirs.held()));
        boolean isSame = theirs.held().equals(log.heldMutations());
        if (isSame)
            lastAgreement.merge(from.replica(), theirs.watermark().sentTime(), HybridTime::max);
        // Pending mutations are in no summary yet.
        if (isSame && !log.hasPendingMutations()) {
            agreeingMembers.add(from.replica());
            state.mark(QuorumMark.REPLICAS_AGREED);
        } else {
            agreeingMembers.remove(from.replica());
            scheduleTimer(intervalNanos());
        }
        if (theirs.replyWanted()) sendSummary(from, false);
        if (haveAllAgreed()) merkleSync.allMembersAgreed();
        if (!missing.isEmpty() && !merkleSync.isScheduled(member)) requestMutations(from, missing);
    }

    /// A replica that lacks the event of this epoch compares its rows with a member that has it. If
    /// nobody has it, one replica compares its rows with all others: the first one that is not
    /// dead, or a new one.
    private void recoverDepartedEvents(ReplicaId member, DotSet theirs) {
        if (DepartedReplicas.isHeld(log.heldMutations(), state.epoch())) return;
        if (DepartedReplicas.isHeld(theirs, state.epoch())) {
            merkleSync.schedule(member);
            return;
        }
        lackingDepartedEvents.add(member);
        if (state.descriptor.configuration().isJoint()) return;
        for (Member other : state.otherMembers)
            if (!state.isDead(other)) {
                boolean isFirst = state.self.compareTo(other.replica()) < 0;
                if (!isFirst || !lackingDepartedEvents.contains(other.replica())) return;
            }
        merkleSync.scheduleAll();
    }

    /// Asks every member for its summary now.
    public void requestSummaries() {
        for (Member member : state.otherMembers) sendSummary(state.address(member), true);
    }

    /// Whether every member has reported since then exactly the mutations that are held here.
    public boolean haveAllAgreedSince(HybridTime time) {
        for (Member member : state.otherMembers)
            if (!lastAgreement.getOrDefault(member.replica(), HybridTime.ZERO).isAfter(time))
                return false;
        return true;
    }

    private void requestMutations(ActorAddress from, DotSet missing) {
        state.out.send(from, new QuorumMessage.FetchMutations(missing));
    }

    /// A member asks for mutations that it lacks.
    public void fetchReceived(ActorAddress from, QuorumMessage.FetchMutations wanted) {
        if (fetching.containsValue(from)) return;
        DotSet ours = wanted.missing().minus(wanted.missing().minus(log.heldMutations()));
        if (ours.isEmpty()) return;
        fetching.put(state.out.fetch(new FetchRequest.Mutations(ours, BATCH_BYTES)), from);
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        ActorAddress to = fetching.remove(ticket);
        if (to == null) return false;
        if (answer instanceof FetchResult.Mutations found
                && !(found.complete().isEmpty() && found.forgotten().isEmpty()))
            state.out.send(
                    to,
                    new QuorumMessage.Mutations(
                            found.complete(),
                            found.rows(),
                            found.forgotten(),
                            closedTimestamps.ownWatermark()));
        return true;
    }

    /// Missing mutations have arrived. The next summary, which is sent at once, asks for the rest.
    /// Returns whether any of them was new.
    public boolean mutationsReceived(ActorAddress from, QuorumMessage.Mutations mutations) {
        DotSet news = new DotSet();
        mutations.mutations().forEach(news::add);
        Command.Merge merge =
                new Command.Merge(
                        CoordinatorHints.NO_CLIENT, mutations.mutations(), mutations.rows());
        if (!state.hasRoomFor(merge) || state.isTooOld(mutations.watermark())) return false;
        if (!log.missingHere(mutations.forgotten()).isEmpty()) {
            state.mark(QuorumMark.MUTATIONS_FORGOTTEN);
            merkleSync.schedule(from.replica());
        }
        if (log.missingHere(news).isEmpty()) return false;
        state.mark(QuorumMark.MUTATIONS_FETCHED);
        log.append(merge);
        memberRecovered(from.replica());
        return true;
    }
}
