package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Configuration;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogReplica;
import io.capstan.replication.log.TermMessage;

/// One replica of a shard with `replication=paxos`: acceptor and learner, and at times proposer. It
/// passes each input to the part that handles it.
final class PaxosReplica extends LogReplica<PaxosMessage> {
    final Acceptor acceptor;
    final Promises promises;
    final PhaseTwo phaseTwo;
    private final PaxosState paxos;
    private final Proposer proposer;
    private final ProposalWindow window;
    private final OpenSlotLoader loader;
    private Configuration configuration;
    private Quorum phaseTwoQuorum;

    PaxosReplica(ReplicaContext context, RecoveredState recovered) {
        this(new PaxosState(context, recovered), recovered);
    }

    private PaxosReplica(PaxosState paxos, RecoveredState recovered) {
        super(paxos, recovered);
        this.paxos = paxos;
        configuration = paxos.configurations.configuration();
        phaseTwoQuorum = paxos.quorums.toChoose(configuration);
        acceptor = new Acceptor(this, paxos);
        promises = new Promises(this, paxos);
        phaseTwo = new PhaseTwo(this, paxos);
        proposer = new Proposer(this, paxos);
        window = new ProposalWindow(paxos, super::requested);
        loader = new OpenSlotLoader(paxos);
    }

    @Override
    public void on(CurrentTime now, ActorInput<TermMessage> input, Outbox<TermMessage> out) {
        if (input instanceof ActorInput.PolicyChanged<TermMessage>(PolicyChange change))
            paxos.quorums = PaxosRules.quorumsOf(change.replicaPolicy());
        super.on(now, input, out);
        window.release();
        paxos.storeCommitIfDue();
    }

    @Override
    protected void started() {
        applier.commitTo(paxos.recoveredCommit);
        loader.start();
    }

    @Override
    protected void received(ActorAddress from, PaxosMessage message) {
        if (loader.isLoading()) return;
        quiescence.received(message);
        switch (message) {
            case PaxosMessage.Accept m -> {
                if (admits(from, m.append())) acceptor.on(from, m.append(), m.firstSlot());
            }
            case PaxosMessage.Accepted m -> {
                if (admits(from, m.inOrder())) phaseTwo.on(from, m);
            }
            case PaxosMessage.PreVote m -> promises.on(from, m);
            case PaxosMessage.Prepare m -> promises.on(from, m);
            case PaxosMessage.PreVoteResponse m -> {
                if (m.term() > state.term()) leadership.follow(m.term(), ReplicaId.NONE);
                else proposer.on(from, m);
            }
            case PaxosMessage.Promise m -> {
                if (m.term() == state.term() && state.role instanceof PhaseOne attempt)
                    attempt.on(from, m);
            }
        }
    }

    @Override
    protected void receivedShared(ActorAddress from, LogMessage message) {
        if (!loader.isLoading()) super.receivedShared(from, message);
    }

    @Override
    protected void dispatch(ActorAddress from, LogMessage message) {
        if (message instanceof LogMessage.AppendRejected m) phaseTwo.on(from, m);
        else super.dispatch(from, message);
    }

    @Override
    protected void receiveChunk(ActorAddress from, LogMessage.SnapshotRequest request) {
        acceptor.on(from, request);
    }

    @Override
    protected void requested(Request request) {
        window.requested(request);
    }

    @Override
    public boolean allowsCall(Query query, long applied, CurrentTime now) {
        return !window.mustWait(query) && super.allowsCall(query, applied, now);
    }

    @Override
    protected void recordsDurable() {
        if (state.role instanceof PhaseOne attempt) attempt.advance();
        acceptor.recordsDurable();
    }

    @Override
    protected void applied(long index) {
        super.applied(index);
        paxos.forgetDetachedInLog();
    }

    @Override
    protected void fetched(long ticket, FetchResult answer) {
        if (!loader.fetched(ticket, answer)) super.fetched(ticket, answer);
    }

    @Override
    protected void leaderTimedOut() {
        if (!loader.isLoading()) proposer.leaderTimedOut();
    }

    @Override
    protected void takeOver() {
        proposer.takeOver();
    }

    /// Also the lease rests on a quorum of phase two: every phase one needs one of its replicas.
    @Override
    @SuppressWarnings("ReferenceEquality") // only avoids building an equal quorum
    protected Quorum quorum() {
        if (configuration != state.configurations.configuration()) {
            configuration = state.configurations.configuration();
            phaseTwoQuorum = paxos.quorums.toChoose(configuration);
        }
        return phaseTwoQuorum;
    }

    /// A leader may go on with fewer replicas than an election needs. An idle one has not asked
    /// them for long, so liveness counts too.
    @Override
    protected boolean canBeSucceeded(Leader leader) {
        return paxos.quorums
                .toLead(state.configurations.configuration())
                .isMetBy(member ->
                        heartbeats.nanosUntilSilent(leader, member) > 0
                                && quiescence.isHeard(member));
    }

    @Override
    protected long committable(Leader leader) {
        return phaseTwo.committable(leader);
    }

    @Override
    protected long firstIndexToSend() {
        return state.commit + 1;
    }

    @Override
    protected boolean changesVotersJointly() {
        return true;
    }

    @Override
    protected String detail() {
        if (paxos.detached.isEmpty()) return super.detail();
        return (super.detail() + " detached=" + paxos.detached.size()).strip();
    }

    @Override
    public void checkInvariants() {
        super.checkInvariants();
        paxos.checkInvariants();
    }
}
