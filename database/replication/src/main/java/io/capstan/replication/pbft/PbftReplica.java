package io.capstan.replication.pbft;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.keys.Lie;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.CommandResult;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.Payload.AdvanceTime;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.Forwarded;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.Received;
import io.capstan.replication.pbft.message.Payload.SnapshotMissed;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.SnapshotRequest;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.PayloadCodec;
import io.capstan.replication.pbft.message.PbftMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One replica of a shard with `replication=pbft`.
///
/// An input is only noted. All that follows from the inputs of a turn is done in one pass,
/// [#advance], which thus writes one hard state and sends one message of votes for all of them.
final class PbftReplica implements Replica<PbftMessage> {

    private static final Timer HEARTBEAT = new Timer("heartbeat");

    /// An idle replica asks a silent peer this often, and then forgets its recent requests.
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;

    final PbftState state;
    final Commitment commitment;
    private final RecoveredState recovered;
    private final RequestPool pool;
    private final RequestExchange requests;
    private final Reads reads;
    private final Batches batches;
    private final Execution execution;
    private final MemberChanges changes;
    private final PrimaryTransfer transfer;
    private final PrimarySpeed speed;
    private final Ordering ordering;
    private final VoteExchange exchange;
    private final Suspicion suspicion;
    private final ViewChanges viewChanges;
    private final CatchUp catchUp;
    private final HistorySender historySender;
    private final SnapshotSender snapshotSender;
    private final SnapshotReceiver snapshotReceiver;
    private final LogLoader loader;
    private boolean isStarted;

    private long heartbeatAtNanos = Long.MAX_VALUE;
    private long idleSinceNanos;
    private ReplicaId publishedLeader = ReplicaId.NONE;
    private long publishedView = -1;

    PbftReplica(ReplicaContext context, RecoveredState recovered) {
        this.recovered = recovered;
        HardState hard =
                recovered
                        .hardState()
                        .map(HardState::decode)
                        .orElseGet(() -> HardState.first(recovered.descriptor()));
        state = new PbftState(context, hard);
        state.restartedInView = recovered.hardState().isPresent() && hard.active();
        pool = new RequestPool(state);
        requests = new RequestExchange(state, pool);
        reads = new Reads(state, pool);
        batches = new Batches(state);
        execution = new Execution(state, pool, recovered);
        commitment = new Commitment(state, batches, execution);
        changes = new MemberChanges(state, context.policy().replicas());
        transfer = new PrimaryTransfer(state);
        speed = new PrimarySpeed(state);
        ordering = new Ordering(state, pool, batches, changes, speed);
        exchange = new VoteExchange(state);
        snapshotReceiver = new SnapshotReceiver(state);
        suspicion = new Suspicion(state, pool, speed, snapshotReceiver);
        viewChanges = new ViewChanges(state, exchange, commitment, this::forgetView);
        catchUp = new CatchUp(state, batches);
        historySender = new HistorySender(state, execution);
        snapshotSender = new SnapshotSender(state, execution);

        loader = new LogLoader(state, commitment, recovered, hard.committed());
    }

    @Override
    public void on(CurrentTime now, ActorInput<PbftMessage> input, Outbox<PbftMessage> out) {
        state.now = now;
        state.out = out;
        if (!isStarted) start();
        switch (input) {
            case ActorInput.MessageReceived<PbftMessage>(ActorAddress from, PbftMessage message) ->
                    received(from, message);
            case ActorInput.RequestReceived<PbftMessage>(Request request) -> requested(request);
            case ActorInput.TimerFired<PbftMessage>(Timer timer) -> {
                if (timer.equals(HEARTBEAT)) heartbeat();
            }
            case ActorInput.RecordsDurable<PbftMessage>(long ticket) -> {
                state.persisted(ticket);
                exchange.persisted();
            }
            case ActorInput.EntriesApplied<PbftMessage>(
                            Position upTo,
                            List<CommandResult> results) ->
                    applied(upTo.index(), results);
            case ActorInput.FetchCompleted<PbftMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<PbftMessage>(NodeId node, Liveness liveness) ->
                    livenessChanged(node, liveness);
            case ActorInput.DescriptorChanged<PbftMessage>(ShardDescriptor row) ->
                    state.peers.catalogNames(row);
            case ActorInput.PressureChanged<PbftMessage>(ResourcePressure pressure) ->
                    pressureChanged(pressure);
            case ActorInput.PolicyChanged<PbftMessage>(PolicyChange change) ->
                    changes.policyChanged(change);
            case ActorInput.EpochChanged<PbftMessage> _,
                    ActorInput.CallAnswered<PbftMessage> _ -> {}
        }
    }

    @Override
    public void afterInputs(CurrentTime now, Outbox<PbftMessage> out) {
        if (loader.isDone()) advance();
    }

    private void start() {
        isStarted = true;
        state.viewSinceNanos = state.nanos();
        idleSinceNanos = state.nanos();
        state.votesAreDue = true;
        if (state.installing
                .filter(snapshot -> recovered.appliedIndex() >= snapshot.index())
                .isPresent()) installed(recovered.descriptor());
        state.installing = Optional.empty();
        if (recovered.hardState().isEmpty()) state.viewTicket = state.persist();
        if (state.isInitialized())
            state.out.publish(new ActorEvent.DescriptorInForce(state.members().descriptor(), true));
        loader.readOn();
    }

    // ------------------------------------------------------------------ inputs

    private void received(ActorAddress from, PbftMessage message) {
        if (!loader.isDone()
                || from.replica().equals(state.self)
                || !state.authenticator.isAuthentic(from, state.self, message)) return;
        Peer peer = state.peers.at(from);
        Payload payload;
        try {
            payload = PayloadCodec.INSTANCE.decode(message.body());
        } catch (MalformedDataException e) {
            if (peer != null) state.accuse(peer.replica(), Lie.INVALID_MESSAGE);
            return;
        }
        if (peer != null) received(peer, payload);
        else if (payload instanceof Votes votes && votes.asks()) exchange.answerStranger(from);
    }

    private void received(Peer from, Payload payload) {
        switch (payload) {
            case Received m -> pool.receivedBy(from, m.digests());
            case Forwarded m -> requests.on(m);
            case PrePrepare m -> batches.on(from, m);
            case Votes m -> exchange.on(from, m);
            case Suspect m -> suspicion.on(from, m);
            case ViewChange m -> viewChanges.on(from, m);
            case NewView m -> viewChanges.on(from, m);
            case HistoryRequest m -> from.historyRequest = m;
            case History m -> catchUp.on(from, m);
            case BatchRequest m -> from.batchRequest = m;
            case BatchReply m -> catchUp.on(m);
            case SnapshotRequest m -> snapshotSender.on(from, m);
            case SnapshotReply m -> snapshotReceiver.on(from, m);
            case SnapshotMissed m -> snapshotReceiver.on(from, m);
            case AdvanceTime _ -> ordering.advanceTime();
        }
    }

    private void requested(Request request) {
        RequestId id = request.id();
        switch (request.operation()) {
            case Command.ConditionalWrite write -> pool.addCommand(request, write);
            case Command.EvaluatedWrite write -> pool.addCommand(request, write);
            // With this the host lets rows expire.
            case TransactionCommand.Complete empty
                    when empty.equals(new TransactionCommand.Complete(empty.tag(), List.of())) ->
                    pool.addCommand(request, empty);
            case Command _ ->
                    state.refuse(
                            id,
                            ErrorCode.NOT_TRANSACTIONAL,
                            "has replication=pbft, which takes only plain and conditional writes");
            case Query query -> reads.query(request, query);
            case AdminOperation.ChangeMembers change -> changes.request(request.tag(), change);
            case AdminOperation.TransferLeadership(ReplicaId to) -> transfer.request(id, to);
            case AdminOperation.ChangeShard _, AdminOperation.FindMiddleKey _ ->
                    state.refuse(
                            id,
                            ErrorCode.ALTER_REFUSED,
                            "has replication=pbft, whose shards do not split or merge");
            case AdminOperation.ClusterAdminOperation _, ServiceCall _, CommitRequest _ ->
                    state.refuse(
                            id,
                            ErrorCode.MALFORMED,
                            "got an operation of the whole cluster; send it without a shard");
        }
    }

    private void applied(long index, List<CommandResult> results) {
        execution.applied(index, results);
        ShardDescriptor members = snapshotReceiver.finishAt(index);
        if (members != null) installed(members);
    }

    private void fetched(long ticket, FetchResult answer) {
        if (!loader.isDone()) loader.fetched(answer);
        else if (!execution.fetched(ticket, answer) && !historySender.fetched(ticket, answer))
            snapshotSender.fetched(ticket, answer);
    }

    private void livenessChanged(NodeId node, Liveness liveness) {
        if (liveness == Liveness.DEAD) state.deadNodes.add(node);
        else if (state.deadNodes.remove(node)) idleSinceNanos = state.nanos();
    }

    private void pressureChanged(ResourcePressure pressure) {
        switch (pressure.resource()) {
            case DISK -> state.diskLevel = pressure.level();
            case NODE -> state.stopping = pressure.level() != ResourcePressure.Level.NORMAL;
            case STORE, NETWORK -> {}
        }
    }

    // ------------------------------------------------------------------ steps

    private void advance() {
        long votedBefore = exchange.lastTicket();
        batches.compareProposals();
        advanceLog();
        if (state.isInitialized()) advanceView();
        changes.advance();
        transfer.advance();
        if (state.isInitialized() && !snapshotReceiver.isRunning() && !execution.isBacklogged())
            ordering.extendLog();
        ordering.prepare();
        exchange.advance();
        requests.advance(exchange.lastTicket() != votedBefore, exchange.lastTicket());
        if (state.installing.isEmpty()) execute();
        catchUp();
        publishLeader();
        scheduleHeartbeat();
    }

    private void advanceLog() {
        if (!state.isInitialized() || snapshotReceiver.isRunning()) return;
        commitment.advance();
        for (Optional<ShardDescriptor> next = commitment.dueMembers();
                next.isPresent();
                next = commitment.dueMembers()) {
            state.stable = state.committed();
            enterEpoch(next.get());
            commitment.advance();
        }
        batches.forgetCommitted();
        speed.advance();
    }

    private void advanceView() {
        viewChanges.advance();
        long view =
                suspicion.viewToEnter(
                        changes.isIgnored() ? suspicion.nextLiveView() : transfer.wantedView());
        if (view <= state.view) return;
        viewChanges.leaveFor(view);
        viewChanges.advance();
    }

    private void execute() {
        snapshotSender.advance();
        execution.submit(snapshotSender::pausesAfter);
        execution.compact(snapshotSender.neededAfter());
        historySender.advance();
        reads.advance();
    }

    private void catchUp() {
        snapshotReceiver.advance();
        if (snapshotReceiver.isRunning()) return;
        if (state.isInitialized()) catchUp.advance();
        if (state.isInitialized() && !catchUp.needsSnapshot()) return;
        catchUp.forgetHistory();
        if (!state.diskLevel.isFull()) snapshotReceiver.start();
    }

    private void forgetView() {
        pool.forgetProposals();
        requests.forgetView();
        batches.forgetView();
        speed.forgetView();
        suspicion.forgetView();
    }

    /// Nothing was prepared in the new epoch yet, so its first view needs no view change.
    private void enterEpoch(ShardDescriptor next) {
        Checkpoint at = state.log.committed();
        changes.aboutToEnter(next);
        state.peers.enterEpoch(next);
        state.log.anchorAt(at.sequence());
        state.slots.forgetUpTo(Long.MAX_VALUE);
        state.slots.beginView(Slots.Head.of(at));
        state.view = at.firstView();
        state.active = true;
        state.restartedInView = false;
        state.viewSinceNanos = state.nanos();
        forgetView();
        state.viewTicket = exchange.publish();
        state.mark(PbftMark.EPOCH_ENTERED);
        state.trace("configuration", "epoch=" + next.epoch() + " " + next.configuration());
        state.out.publish(new ActorEvent.DescriptorInForce(next, true));
    }

    private void installed(ShardDescriptor members) {
        Checkpoint snapshot = state.installing.orElseThrow();
        state.installing = Optional.empty();
        state.log.restartAt(snapshot);
        execution.restartAt(snapshot);
        pool.releaseUpTo(state.nanos(), "has replaced its state on " + state.node);
        pool.recent.clear();
        if (members.epoch() > state.epoch()) enterEpoch(members);
        else exchange.publish();
        state.mark(PbftMark.CERTIFIED_SNAPSHOT_INSTALLED);
        state.trace("snapshot-installed", "index=" + snapshot.index());
    }

    private void publishLeader() {
        ReplicaId leader = state.leader();
        if (state.view == publishedView && leader.equals(publishedLeader)) return;
        publishedView = state.view;
        publishedLeader = leader;
        state.out.publish(
                new ActorEvent.LeaderKnown(leader, state.members().nodeOf(leader), state.view));
    }

    // ------------------------------------------------------------------ heartbeats

    private void heartbeat() {
        heartbeatAtNanos = Long.MAX_VALUE;
        exchange.heartbeat();
        viewChanges.heartbeat();
        suspicion.heartbeat();
        requests.heartbeat();
        Peer primary = state.primaryPeer();
        if (reads.needsLaterStamp() && state.leads()) ordering.advanceTime();
        else if (reads.needsLaterStamp() && primary != null) state.send(primary, new AdvanceTime());
        if (state.nanos() - idleSinceNanos < MAX_PAUSE_NANOS) return;
        pool.recent.clear();
        state.peers.others().forEach(Peer::forgetRequests);
    }

    /// An idle replica pauses ever longer, and sets no timer once its peers have all it has.
    private void scheduleHeartbeat() {
        if (isBusy()) idleSinceNanos = state.nanos();
        else if (pool.recent.isEmpty() && !exchange.hasDifferingPeer()) return;
        long pause =
                Math.clamp(
                        (state.nanos() - idleSinceNanos) / 2,
                        state.heartbeatNanos,
                        Math.max(MAX_PAUSE_NANOS, state.heartbeatNanos));
        if (heartbeatAtNanos <= state.nanos() + pause) return;
        heartbeatAtNanos = state.nanos() + pause;
        state.out.schedule(HEARTBEAT, Duration.ofNanos(pause));
    }

    private boolean isBusy() {
        return !pool.waiting().isEmpty()
                || !state.active
                || state.stopping
                || state.slots.head().sequence() > state.committed()
                || state.log.membersAfter(state.committed(), state.epoch()).isPresent()
                || exchange.hasUnsentCommit()
                || suspicion.suspects()
                || changes.isPending()
                || transfer.isPending()
                || reads.needsLaterStamp()
                || state.isBehind();
    }

    // ------------------------------------------------------------------ status

    @Override
    public ActorStatus status() {
        String detail =
                state.isInitialized()
                        ? "batch=" + state.committed() + " stable=" + state.stable
                        : "uninitialized";
        return new ActorStatus(
                role(),
                state.view,
                Math.max(state.log.committed().index(), execution.applied()),
                execution.applied(),
                Math.max(lastOfView().index(), execution.applied()),
                state.members().nodeOf(state.leader()),
                detail,
                state.leads() ? progress() : List.of());
    }

    /// A batch that a view change has dropped stays in the log until another takes its place.
    private Checkpoint lastOfView() {
        Checkpoint end =
                state.log.endOf(Math.max(state.slots.head().sequence(), state.committed()));
        return end != null ? end : state.log.last();
    }

    private ReplicaRole role() {
        if (!state.isVoter()) return ReplicaRole.LEARNER;
        if (!state.active) return ReplicaRole.CANDIDATE;
        return state.leads() ? ReplicaRole.LEADER : ReplicaRole.FOLLOWER;
    }

    /// Before the anchor the indexes are not known; every batch has at least one entry.
    private List<ActorStatus.PeerProgress> progress() {
        Checkpoint anchor = state.log.anchor();
        List<ActorStatus.PeerProgress> progress = new ArrayList<>();
        for (Peer peer : state.peers.others()) {
            Checkpoint end = state.log.endOf(Math.min(peer.committed(), state.committed()));
            long match =
                    end != null
                            ? end.index()
                            : anchor.index() - (anchor.sequence() - peer.committed());
            progress.add(
                    new ActorStatus.PeerProgress(
                            peer.address.node(), peer.committed() < 0 ? 0 : match));
        }
        return progress;
    }

    @Override
    public void checkInvariants() {
        if (!loader.isDone()) return;
        execution.checkInvariants();
        Invariant.check(
                state.stable <= state.committed(),
                "stable %s, committed %s",
                state.stable,
                state.committed());
        Invariant.check(
                state.slots.size() <= Slots.MAX_SLOTS + Slots.WINDOW,
                "%s slots",
                state.slots.size());
    }

    @Override
    public String toString() {
        return state.self + " " + status();
    }
}
