package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.time.CurrentTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/// One replica of a shard whose leader orders all writes in a log: passes each input to the part
/// that handles it. The parts share [LogState].
///
/// A protocol extends this class and answers four questions.
///
/// | question | the protocol |
/// | --- | --- |
/// | Who leads? | implements [#leaderTimedOut] and [#takeOver], and tells [Leadership] the result |
/// | What is committed? | may override [#quorum] and [#committable] |
/// | Is the leader still the only one? | may override [#quorum], [#confirmedRound] and [#hasLease] |
/// | What is sent? | declares its own messages as `M`, and implements [#received] |
///
/// The replica starts with its first input, whichever that is. The host sends one as soon as the
/// replica exists (the timer [Timer#START]), because only a step can set timers.
public abstract class LogReplica<M extends TermMessage> implements Replica<TermMessage> {
    public final LogState state;
    public final ElectionTimer electionTimer;
    public final Leadership leadership;
    public final Heartbeats heartbeats;
    public final LogReplication replication;
    public final AppendHandler appendHandler;
    public final Applier applier;
    public final ReadEvidence readEvidence;
    public final Reads reads;
    public final SnapshotSender snapshotSender;
    public final SnapshotReceiver snapshotReceiver;
    public final Reconfiguration reconfiguration;
    public final LeadershipTransfer transfer;
    public final Quiescence quiescence;
    private final BiConsumer<ActorAddress, LogMessage.SnapshotRequest> receiveChunk;
    private boolean started;
    private long stampFetch;

    @SuppressWarnings("this-escape") // the parts only store the reference
    protected LogReplica(LogState state, RecoveredState recovered) {
        this.state = state;
        electionTimer = new ElectionTimer(this, state);
        leadership = new Leadership(this, state);
        heartbeats = new Heartbeats(this, state);
        replication = new LogReplication(this, state);
        appendHandler = new AppendHandler(this, state);
        snapshotSender = new SnapshotSender(state);
        applier = new Applier(state, snapshotSender::retainAfter);
        readEvidence = new ReadEvidence(state);
        reads = new Reads(this, state);
        snapshotReceiver =
                new SnapshotReceiver(state, applier, recovered, appendHandler::acknowledge);
        reconfiguration = new Reconfiguration(this, state);
        transfer = new LeadershipTransfer(this, state);
        quiescence = new Quiescence(this, state);
        receiveChunk = this::receiveChunk;
    }

    // ------------------------------------------------------------------ what the protocol decides

    /// One of the protocol's own messages has arrived. [Quiescence#received] must see it first.
    protected abstract void received(ActorAddress from, M message);

    /// No leader was heard for an election timeout, and no promise binds the replica.
    protected abstract void leaderTimedOut();

    /// The leader has given up its lease, and asks this replica to succeed it.
    protected abstract void takeOver();

    /// The replicas that commit an entry, and that confirm a heartbeat round. No other leader may
    /// be chosen without one of them.
    protected Quorum quorum() {
        return state.configurations.quorum();
    }

    /// The index up to which the leader may commit, if that entry is of its own term.
    protected long committable(Leader leader) {
        return replication.heldByQuorum();
    }

    /// The first entry that the leader offers to a member of which it knows nothing.
    protected long firstIndexToSend() {
        return state.log.lastIndex() + 1;
    }

    /// The commit index that the leader sends.
    protected long commitForFollowers() {
        return state.commit;
    }

    /// The newest heartbeat round that shows that there was no newer leader when it began.
    protected long confirmedRound(Leader leader) {
        return heartbeats.answeredByQuorum(leader);
    }

    /// Whether the leader may serve reads and close timestamps without asking anybody.
    protected boolean hasLease(Leader leader) {
        return leader.lease.holds(state.now);
    }

    /// Whether the leader may go on leading.
    protected boolean hasQuorumContact(Leader leader) {
        return heartbeats.hasQuorumContact(leader);
    }

    /// Whether enough replicas answer to elect another leader. If not, this one does not hand over.
    protected boolean canBeSucceeded(Leader leader) {
        return true;
    }

    /// Whether a leader that must give up its role may hand it to this voter now.
    protected boolean mayHandOverTo(ReplicaId voter) {
        return true;
    }

    /// Whether an idle leader may stop its timer.
    protected boolean mayQuiesce(Leader leader) {
        return true;
    }

    /// Whether even a change of one voter needs a joint configuration, because the quorums before
    /// and after it may share no replica.
    protected boolean changesVotersJointly() {
        return false;
    }

    /// The leader's heartbeat is due. The replica must still lead afterwards.
    protected void tick(Leader leader) {}

    /// More records are durable ([LogState#isDurable]).
    protected void recordsDurable() {}

    /// Only for protocols whose members the system group decides.
    protected void descriptorChanged(ShardDescriptor descriptor) {}

    /// Only for protocols whose leader the system group appoints.
    protected void epochChanged(Bytes row) {}

    protected void callAnswered(RequestId id, NodeOutcome outcome) {}

    // ------------------------------------------------------------------ inputs

    @Override
    public void on(CurrentTime now, ActorInput<TermMessage> input, Outbox<TermMessage> out) {
        state.enter(now, out);
        if (!started) start();
        switch (input) {
            case ActorInput.MessageReceived<TermMessage>(ActorAddress from, var message) ->
                    route(from, message);
            case ActorInput.RequestReceived<TermMessage>(Request request) -> requested(request);
            case ActorInput.TimerFired<TermMessage>(Timer timer) -> fired(timer);
            case ActorInput.RecordsDurable<TermMessage>(long ticket) -> persisted(ticket);
            case ActorInput.EntriesApplied<TermMessage>(Position upTo, var _) ->
                    applied(upTo.index());
            case ActorInput.FetchCompleted<TermMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<TermMessage> peer ->
                    quiescence.livenessChanged(peer.node(), peer.liveness());
            case ActorInput.PressureChanged<TermMessage>(ResourcePressure pressure) ->
                    pressureChanged(pressure);
            case ActorInput.PolicyChanged<TermMessage>(PolicyChange change) ->
                    state.commitWait = change.replicaPolicy().commitWait();
            case ActorInput.DescriptorChanged<TermMessage>(ShardDescriptor descriptor) ->
                    descriptorChanged(descriptor);
            case ActorInput.EpochChanged<TermMessage>(Bytes row) -> epochChanged(row);
            case ActorInput.CallAnswered<TermMessage>(RequestId id, NodeOutcome outcome) ->
                    callAnswered(id, outcome);
        }
    }

    @Override
    public void afterInputs(CurrentTime now, Outbox<TermMessage> out) {
        if (!replication.shouldFlushAtOnce()) return;
        out.cancel(LogState.FLUSH);
        on(now, new ActorInput.TimerFired<>(LogState.FLUSH), out);
    }

    @Override
    public HybridTime closedTime() {
        return reads.closed();
    }

    @Override
    public void recallClosedTime(HybridTime time, long index) {
        reads.closed(time, index);
    }

    private void start() {
        started = true;
        reconfiguration.opened();
        electionTimer.start();
        // A shard that was split off has every write up to the split.
        if (state.createdWithGroup && state.applied > 0)
            reads.closed(state.log.lastStamp(), state.applied);
        long last = state.log.lastIndex();
        if (!state.log.stampKnown())
            stampFetch = state.out.fetch(new FetchRequest.Entries(last, last + 1, 1));
        started();
    }

    /// The first step has begun.
    protected void started() {}

    @SuppressWarnings("unchecked") // the protocol's codec reads no other messages
    private void route(ActorAddress from, TermMessage message) {
        if (message instanceof LogMessage shared) receivedShared(from, shared);
        else received(from, (M) message);
    }

    protected void receivedShared(ActorAddress from, LogMessage message) {
        if (admits(from, message)) dispatch(from, message);
    }

    /// Wakes the replica and applies the rule of terms. Returns whether to handle the message.
    protected final boolean admits(ActorAddress from, LogMessage message) {
        quiescence.received(message);
        return acceptsTerm(from, message);
    }

    /// Handles a shared message of the current term.
    protected void dispatch(ActorAddress from, LogMessage message) {
        switch (message) {
            case LogMessage.TimeoutNow _ -> {
                state.out.publish(new ActorEvent.LeadershipOffered(state.term()));
                takeOver();
            }
            case LogMessage.AppendRequest m -> appendHandler.on(from, m);
            case LogMessage.AppendResponse m -> replication.on(from, m);
            case LogMessage.AppendRejected m -> replication.on(from, m);
            case LogMessage.Heartbeat m -> heartbeats.on(from, m);
            case LogMessage.HeartbeatResponse m -> heartbeats.on(from, m);
            case LogMessage.ReadIndexRequest m -> reads.readIndex().on(from, m);
            case LogMessage.ReadIndexResponse m -> reads.forwardedReadIndex().on(m);
            case LogMessage.SnapshotRequest m -> receiveChunk(from, m);
            case LogMessage.SnapshotResponse m -> snapshotSender.on(from, m);
        }
    }

    /// A chunk of a snapshot has arrived from the current leader.
    protected void receiveChunk(ActorAddress from, LogMessage.SnapshotRequest request) {
        leadership.leaderHeard(from.replica());
        snapshotReceiver.on(from, request);
    }

    /// The rule of terms (Raft thesis 3.3): the replica adopts a newer term before anything else,
    /// and reports its own term to the sender of an older one. Answers to older messages are of no
    /// use any more and are dropped.
    private boolean acceptsTerm(ActorAddress from, LogMessage message) {
        if (message.term() == state.term()) return true;
        if (message.term() > state.term()) {
            leadership.follow(
                    message.term(), isFromLeader(message) ? from.replica() : ReplicaId.NONE);
            return true;
        }
        if (message instanceof LogMessage.ReadIndexRequest request) {
            state.respond(
                    0,
                    from,
                    new LogMessage.ReadIndexResponse(
                            state.term(), request.correlationId(), 0, false));
        } else if (isFromLeader(message)) {
            state.mark(LogMark.STALE_LEADER_TOLD);
            state.respond(0, from, new LogMessage.HeartbeatResponse(state.term(), 0, 0, 0, false));
        }
        return false;
    }

    /// Only the leader of a term sends these.
    private static boolean isFromLeader(LogMessage message) {
        return message instanceof LogMessage.AppendRequest
                || message instanceof LogMessage.Heartbeat
                || message instanceof LogMessage.SnapshotRequest;
    }

    protected void requested(Request request) {
        quiescence.requested();
        switch (request.operation()) {
            case Command command -> replication.propose(command);
            case Query query -> reads.query(request);
            case AdminOperation.ChangeMembers change -> reconfiguration.request(request, change);
            case AdminOperation.ChangeShard step -> reconfiguration.request(request, step);
            // The leader's host answers it.
            case AdminOperation.FindMiddleKey _ -> state.redirect(request.id());
            case AdminOperation.TransferLeadership operation ->
                    transfer.request(request, operation);
            case AdminOperation.ClusterAdminOperation _, ServiceCall _, CommitRequest _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.MALFORMED,
                            "this operation concerns the whole cluster; send it without a"
                                    + " shard");
        }
    }

    protected void fired(Timer timer) {
        switch (timer.name()) {
            case "election" -> electionTimer.timerFired();
            case "campaign" -> electionTimer.campaign();
            case "heartbeat" -> heartbeats.timerFired();
            case "flush" -> replication.flush();
            case "exchange" -> {
                if (state.role instanceof Leader leader) heartbeats.beginRound(leader);
            }
            case "stay-awake" -> quiescence.postpone();
            case "reads" -> reads.timerFired();
            case "snapshot" -> snapshotSender.timerFired();
            case "transfer" -> transfer.timerFired();
            default -> {}
        }
    }

    protected void persisted(long ticket) {
        state.persisted(ticket);
        boolean more = state.log.persisted(ticket);
        recordsDurable();
        snapshotReceiver.persisted(receiveChunk);
        if (!more) return;
        if (state.role instanceof Leader leader) replication.advanceCommit(leader);
        applier.submit();
    }

    protected void applied(long index) {
        if (!snapshotReceiver.applied(index)) applier.applied(index);
        reads.applied();
    }

    protected void fetched(long ticket, FetchResult answer) {
        if (ticket == stampFetch) {
            stampFetch = 0;
            if (answer instanceof FetchResult.Entries found && !found.entries().isEmpty())
                state.log.learnStamp(found.entries().getLast().stamp());
            return;
        }
        if (applier.fetched(ticket, answer) || replication.fetched(ticket, answer)) return;
        if (!snapshotReceiver.fetched(ticket)) snapshotSender.fetched(ticket, answer);
    }

    /// A leader whose disk stalls, or whose node is stopping, hands over while it still can, and
    /// starts no election until that is over. A leader whose disk is full continues, so that reads
    /// are served: the others' disks may be full, too, and then no replica could be elected.
    private void pressureChanged(ResourcePressure pressure) {
        switch (pressure.resource()) {
            case DISK -> diskLevelChanged(pressure.level());
            case NODE -> {
                state.stopping = pressure.level() != ResourcePressure.Level.NORMAL;
                if (state.stopping && state.role instanceof Leader leader)
                    transfer.transferLeadership(leader, "its node is stopping");
            }
            case STORE, NETWORK -> {}
        }
    }

    private void diskLevelChanged(ResourcePressure.Level level) {
        state.diskLevel = level;
        if (level.isFull()) applier.compact();
        if (!state.isDiskStalled() || !(state.role instanceof Leader leader)) return;
        state.mark(LogMark.STEPPED_DOWN_ON_DISK_STALL);
        transfer.transferLeadership(leader, "its disk has stalled");
    }

    // ------------------------------------------------------------------ status and invariants

    @Override
    public boolean mayWriteAfter(long index, Bytes key) {
        return !(state.role instanceof Leader)
                || TimestampReads.lastWrite(state, index, 1, key::equals) > index;
    }

    @Override
    public boolean allowsCall(Query query, long applied, CurrentTime now) {
        state.now = now;
        return state.role instanceof Leader leader && reads.allowsCall(leader, query, applied);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                reportedRole(),
                state.term(),
                state.commit,
                state.applied,
                state.log.lastIndex(),
                state.leaderNode(),
                detail(),
                peers());
    }

    private List<ActorStatus.PeerProgress> peers() {
        if (!(state.role instanceof Leader leader)) return List.of();
        return Arrays.stream(leader.peers)
                .map(peer -> new ActorStatus.PeerProgress(peer.member.node(), peer.match()))
                .toList();
    }

    private ReplicaRole reportedRole() {
        return switch (state.role) {
            case Leader _ -> ReplicaRole.LEADER;
            case Role.Follower _ -> state.isVoter() ? ReplicaRole.FOLLOWER : ReplicaRole.LEARNER;
            case Role.Candidate candidate -> candidate.reportedRole();
        };
    }

    protected String detail() {
        StringBuilder detail = new StringBuilder();
        if (state.uninitialized) detail.append("uninitialized ");
        if (state.quiescent) detail.append("quiescent ");
        if (state.configurations.configuration().isJoint()) detail.append("joint ");
        if (state.role instanceof Leader leader) {
            detail.append('[').append(state.self).append(':').append(state.log.durable());
            for (Progress peer : leader.peers) detail.append(' ').append(peer);
            detail.append(']');
        }
        return detail.toString().strip();
    }

    @Override
    public void checkInvariants() {
        state.log.checkInvariants();
        Invariant.check(
                state.applied <= state.submitted,
                "applied %s, submitted %s",
                state.applied,
                state.submitted);
        Invariant.check(
                state.submitted <= state.commit,
                "submitted %s, commit %s",
                state.submitted,
                state.commit);
        Invariant.check(
                state.submitted <= state.log.durable(),
                "submitted %s, durable %s",
                state.submitted,
                state.log.durable());
        Invariant.check(
                state.commit <= state.log.lastIndex(),
                "commit %s, last %s",
                state.commit,
                state.log.lastIndex());
        if (!(state.role instanceof Leader leader)) return;
        Invariant.check(
                leader.firstIndex <= state.log.lastIndex() && state.log.lastTerm() == state.term(),
                "the leader of term %s has a log of term %s",
                state.term(),
                state.log.lastTerm());
        for (Progress peer : leader.peers) peer.checkInvariants();
    }

    @Override
    public String toString() {
        return state.self + " " + status();
    }
}
