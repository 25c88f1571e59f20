package io.capstan.replication.raft;

import io.capstan.core.Invariant;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorInput;
import io.capstan.core.actor.ActorStatus;
import io.capstan.core.actor.Outbox;
import io.capstan.core.actor.Replica;
import io.capstan.core.actor.ReplicaRole;
import io.capstan.core.actor.ResourcePressure;
import io.capstan.core.actor.Timer;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.log.FetchRequest;
import io.capstan.core.log.FetchResult;
import io.capstan.core.log.RecoveredState;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.protocol.ReplicaContext;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.time.CurrentTime;
import java.util.Arrays;
import java.util.List;

/// One replica of a shard with `replication=raft`: passes each input to the part that handles it.
///
/// The rule of terms is here, once, for all messages; everything else is in the parts: [Election],
/// [Leadership], [Heartbeats], [LogReplication], [AppendHandler], [Applier], [Reads],
/// [SnapshotSender], [SnapshotReceiver], [Reconfiguration], [LeadershipTransfer], [Quiescence].
/// They share [RaftState].
///
/// The replica starts with its first input, whichever that is. The host sends one as soon as the
/// replica exists (the timer [Timer#START]), because only a step can set timers.
final class RaftReplica implements Replica<RaftMessage> {
    final RaftState state;
    final Election election;
    final Leadership leadership;
    final Heartbeats heartbeats;
    final LogReplication replication;
    final AppendHandler appendHandler;
    final Applier applier;
    final ReadEvidence readEvidence;
    final Reads reads;
    final SnapshotSender snapshotSender;
    final SnapshotReceiver snapshotReceiver;
    final Reconfiguration reconfiguration;
    final LeadershipTransfer transfer;
    final Quiescence quiescence;
    private boolean started;
    private long stampFetch;

    RaftReplica(ReplicaContext context, RecoveredState recovered) {
        state = new RaftState(context, recovered);
        election = new Election(this, state);
        leadership = new Leadership(this, state);
        heartbeats = new Heartbeats(this, state);
        replication = new LogReplication(this, state);
        appendHandler = new AppendHandler(this, state);
        applier = new Applier(this, state);
        readEvidence = new ReadEvidence(state);
        reads = new Reads(this, state);
        snapshotSender = new SnapshotSender(state);
        snapshotReceiver = new SnapshotReceiver(this, state, recovered);
        reconfiguration = new Reconfiguration(this, state);
        transfer = new LeadershipTransfer(this, state);
        quiescence = new Quiescence(this, state);
    }

    @Override
    public void on(CurrentTime now, ActorInput<RaftMessage> input, Outbox<RaftMessage> out) {
        state.enter(now, out);
        if (!started) start();
        switch (input) {
            case ActorInput.MessageReceived<RaftMessage>(ActorAddress from, RaftMessage message) ->
                    received(from, message);
            case ActorInput.RequestReceived<RaftMessage>(Request request) -> requested(request);
            case ActorInput.TimerFired<RaftMessage>(Timer timer) -> fired(timer);
            case ActorInput.RecordsDurable<RaftMessage>(long ticket) -> persisted(ticket);
            case ActorInput.EntriesApplied<RaftMessage>(Position upTo, var _) ->
                    applied(upTo.index());
            case ActorInput.FetchCompleted<RaftMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<RaftMessage> peer ->
                    quiescence.livenessChanged(peer.node(), peer.liveness());
            case ActorInput.PressureChanged<RaftMessage>(ResourcePressure pressure) ->
                    pressureChanged(pressure);
            case ActorInput.PolicyChanged<RaftMessage>(PolicyChange change) ->
                    state.commitWait = change.replicaPolicy().commitWait();
            // The group's own log decides its members, and a Raft replica sends no requests itself.
            case ActorInput.DescriptorChanged<RaftMessage> d -> {}
            case ActorInput.CallAnswered<RaftMessage> a -> {}
        }
    }

    private void start() {
        started = true;
        reconfiguration.opened();
        election.start();
        // A shard that was split off has every write up to the split.
        if (state.createdWithGroup && state.applied > 0)
            reads.closed(state.log.lastStamp(), state.applied);
        long last = state.log.lastIndex();
        if (!state.log.stampKnown())
            stampFetch = state.out.fetch(new FetchRequest.Entries(last, last + 1, 1));
    }

    // ------------------------------------------------------------------ messages

    private void received(ActorAddress from, RaftMessage message) {
        quiescence.received(message);
        if (!acceptsTerm(from, message)) return;
        switch (message) {
            case RaftMessage.PreVoteRequest m -> election.on(from, m);
            case RaftMessage.PreVoteResponse m -> election.on(from, m);
            case RaftMessage.VoteRequest m -> election.on(from, m);
            case RaftMessage.VoteResponse m -> election.on(from, m);
            case RaftMessage.TimeoutNow m -> election.on(from, m);
            case RaftMessage.AppendRequest m -> appendHandler.on(from, m);
            case RaftMessage.AppendResponse m -> replication.on(from, m);
            case RaftMessage.AppendRejected m -> replication.on(from, m);
            case RaftMessage.Heartbeat m -> heartbeats.on(from, m);
            case RaftMessage.HeartbeatResponse m -> heartbeats.on(from, m);
            case RaftMessage.ReadIndexRequest m -> reads.readIndex().on(from, m);
            case RaftMessage.ReadIndexResponse m -> reads.forwardedReadIndex().on(m);
            case RaftMessage.SnapshotRequest m -> snapshotReceiver.on(from, m);
            case RaftMessage.SnapshotResponse m -> snapshotSender.on(from, m);
        }
    }

    /// The rule of terms (thesis 3.3): the replica adopts a newer term before anything else, and
    /// reports its own term to the sender of an older one. Two exceptions: a pre-vote changes no
    /// term, and a vote request is ignored completely while a leader is alive.
    private boolean acceptsTerm(ActorAddress from, RaftMessage message) {
        if (message instanceof RaftMessage.PreVoteRequest) return true;
        if (message instanceof RaftMessage.VoteRequest vote && election.ignores(vote)) return false;
        if (message.term() > state.term()) {
            leadership.follow(
                    message.term(), isFromLeader(message) ? from.replica() : ReplicaId.NONE);
            return true;
        }
        if (message.term() == state.term()) return true;
        if (message instanceof RaftMessage.PreVoteResponse) return true;
        sendTerm(from, message);
        return false;
    }

    /// Only the leader of a term sends these.
    private static boolean isFromLeader(RaftMessage message) {
        return message instanceof RaftMessage.AppendRequest
                || message instanceof RaftMessage.Heartbeat
                || message instanceof RaftMessage.SnapshotRequest;
    }

    /// Sends the current term to a leader or candidate of an older one. Answers to older messages
    /// are of no use any more and are dropped.
    private void sendTerm(ActorAddress from, RaftMessage message) {
        if (message instanceof RaftMessage.VoteRequest) {
            state.respond(0, from, new RaftMessage.VoteResponse(state.term(), false));
        } else if (message instanceof RaftMessage.ReadIndexRequest request) {
            state.respond(
                    0,
                    from,
                    new RaftMessage.ReadIndexResponse(
                            state.term(), request.correlationId(), 0, false));
        } else if (isFromLeader(message)) {
            state.mark(RaftMark.STALE_LEADER_TOLD);
            state.respond(0, from, new RaftMessage.HeartbeatResponse(state.term(), 0, 0, 0, false));
        }
    }

    // ------------------------------------------------------------------ other inputs

    private void requested(Request request) {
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
            case AdminOperation.ClusterAdminOperation _, CommitRequest _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.MALFORMED,
                            "this operation concerns the whole cluster; send it without a"
                                    + " shard");
        }
    }

    private void fired(Timer timer) {
        switch (timer.name()) {
            case "election" -> election.timerFired();
            case "campaign" -> election.campaign();
            case "heartbeat" -> heartbeats.timerFired();
            case "flush" -> replication.flush();
            case "reads" -> reads.timerFired();
            case "snapshot" -> snapshotSender.timerFired();
            case "transfer" -> transfer.timerFired();
            default -> {}
        }
    }

    private void persisted(long ticket) {
        state.persisted(ticket);
        boolean more = state.log.persisted(ticket);
        election.persisted();
        snapshotReceiver.persisted();
        if (!more) return;
        if (state.role instanceof Leader leader) replication.advanceCommit(leader);
        applier.submit();
    }

    private void applied(long index) {
        if (!snapshotReceiver.applied(index)) applier.applied(index);
        reads.applied();
    }

    private void fetched(long ticket, FetchResult answer) {
        if (ticket == stampFetch) {
            stampFetch = 0;
            if (answer instanceof FetchResult.Entries found && !found.entries().isEmpty())
                state.log.learnStamp(found.entries().getLast().stamp());
            return;
        }
        if (applier.fetched(ticket, answer) || replication.fetched(ticket, answer)) return;
        snapshotSender.fetched(ticket, answer);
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
        state.mark(RaftMark.STEPPED_DOWN_ON_DISK_STALL);
        transfer.transferLeadership(leader, "its disk has stalled");
    }

    // ------------------------------------------------------------------ status and invariants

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
            case Role.PreCandidate _ -> ReplicaRole.PRE_CANDIDATE;
            case Role.Candidate _ -> ReplicaRole.CANDIDATE;
        };
    }

    private String detail() {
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
