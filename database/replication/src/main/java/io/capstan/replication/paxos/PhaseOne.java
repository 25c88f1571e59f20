package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// One attempt of a proposer to win a ballot: gathers the promises for all open slots.
///
/// Invariants
/// 1. It needs a quorum of the configuration at the last chosen slot, and of every configuration
///    that it finds in an open slot. It asks the voters of these as it learns of them.
/// 2. A promise counts only when all its pages have arrived, and leave no chosen slot out.
/// 3. The proposer's own promise counts once it is durable, and it does not lead before.
///
/// Lamport, Malkhi, Zhou, "Reconfiguring a State Machine" (2010), section 3.
final class PhaseOne implements Role.Candidate {
    /// The pages that one acceptor has sent so far.
    private static final class Pages {
        final List<Entry> slots = new ArrayList<>();
        long nextSlot;
        long commit = -1;

        Pages(long nextSlot) {
            this.nextSlot = nextSlot;
        }
    }

    private final PaxosReplica replica;
    private final PaxosState state;
    private final long ownTicket;
    private final boolean transfer;
    private final RecoveredSlots recovered = new RecoveredSlots();
    private final TreeMap<ReplicaId, Pages> asked = new TreeMap<>();
    private final SortedSet<ReplicaId> promised = new TreeSet<>();

    /// The proposer has just promised the ballot to itself, which is durable with `ownTicket`.
    PhaseOne(PaxosReplica replica, PaxosState state, long ownTicket, boolean transfer) {
        this.replica = replica;
        this.state = state;
        this.ownTicket = ownTicket;
        this.transfer = transfer;
        PaxosMessage.Promise own =
                replica.promises.report(state.commit + 1, Integer.MAX_VALUE, Long.MAX_VALUE);
        recovered.add(own.commit(), own.established(), own.slots());
        promised.add(state.self);
    }

    @Override
    public ReplicaRole reportedRole() {
        return ReplicaRole.CANDIDATE;
    }

    void on(ActorAddress from, PaxosMessage.Promise page) {
        Pages pages = asked.get(from.replica());
        if (pages == null || promised.contains(from.replica()) || page.fromSlot() < pages.nextSlot)
            return;
        replica.acceptor.learn(page.commit(), page.commitBallot());
        if (page.fromSlot() > Math.max(pages.nextSlot, state.commit + 1)) return;
        // A snapshot has arrived there between two pages; the earlier ones may be outdated.
        if (pages.commit >= 0 && pages.commit != page.commit()) return;

        pages.commit = page.commit();
        pages.slots.addAll(page.slots());
        if (page.more()) {
            state.mark(PaxosMark.PROMISE_IN_PAGES);
            // All pages together may take longer than an election timeout.
            replica.electionTimer.candidateHeard();
            pages.nextSlot = page.slots().getLast().index() + 1;
            state.out.send(from, new PaxosMessage.Prepare(state.term(), pages.nextSlot, transfer));
            return;
        }
        recovered.add(page.commit(), page.established(), pages.slots);
        promised.add(from.replica());
        advance();
    }

    /// Asks the voters that were not asked yet, and leads if enough have promised.
    void advance() {
        List<ShardDescriptor> governing =
                recovered.configurations(
                        state.commit, state.configurations.inForceAt(state.commit));
        if (governing.stream().noneMatch(each -> each.configuration().contains(state.self))) {
            replica.leadership.stepDown("it was removed");
            return;
        }
        for (ShardDescriptor descriptor : governing) askVotersOf(descriptor);
        if (!state.isDurable(ownTicket)) return;
        for (ShardDescriptor descriptor : governing)
            if (!state.quorums
                    .bothPhases(descriptor.configuration().voters())
                    .isMetBy(promised::contains)) return;
        if (governing.size() > 1) state.mark(PaxosMark.PHASE_ONE_OVER_CONFIGURATIONS);
        lead();
    }

    private void askVotersOf(ShardDescriptor descriptor) {
        for (Member member : descriptor.members()) {
            ReplicaId id = member.replica();
            if (id.equals(state.self)
                    || asked.containsKey(id)
                    || !descriptor.configuration().isVoter(id)) continue;
            asked.put(id, new Pages(state.commit + 1));
            state.out.send(
                    new ActorAddress(member.node(), descriptor.shard(), id),
                    new PaxosMessage.Prepare(state.term(), state.commit + 1, transfer));
        }
    }

    /// Accepts the recovered values in its own ballot; the shared parts then send them like any.
    private void lead() {
        List<Entry> proposals =
                recovered.proposals(state.commit, state.term(), state.log.lastStamp());
        markFindings(proposals);
        if (state.log.lastIndex() > state.commit) replica.appendHandler.truncate(state.commit + 1);
        if (!proposals.isEmpty()) replica.appendHandler.append(proposals);
        replica.applier.commitTo(recovered.commit());
        state.detached.clear();
        state.established = state.term();
        state.firstSlot = state.log.lastIndex() + 1;
        replica.phaseTwo.begin();
        replica.leadership.becomeLeader();
        state.store();
    }

    private void markFindings(List<Entry> proposals) {
        state.mark(transfer ? PaxosMark.BALLOT_WON_BY_TRANSFER : PaxosMark.BALLOT_WON);
        if (recovered.commit() > state.commit) state.mark(PaxosMark.CHOSEN_SLOTS_LEARNED);
        if (state.commit + proposals.size() > Math.max(state.commit, recovered.commit()))
            state.mark(PaxosMark.VALUE_PROPOSED_AGAIN);
        if (proposals.size() > recovered.valuesAfter(state.commit).size())
            state.mark(PaxosMark.GAP_FILLED_WITH_NO_OP);
        if (recovered.hasRuledOut()) state.mark(PaxosMark.OUTDATED_VALUE_DROPPED);
    }
}
