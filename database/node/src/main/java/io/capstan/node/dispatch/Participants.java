package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.compat.ReleasedSteps;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.DelayedAnswers;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.UnfinishedCommit;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import io.capstan.transaction.participant.Participant;
import io.capstan.transaction.participant.ParticipantContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Connects the transaction [Participant] of each replica to the node, and gives ticks to those
/// that have locks, waiters, unfinished commits or [DelayedAnswers].
public final class Participants implements HostPart {
    private static final long TICK_NANOS = 10_000_000;
    private static final long OWN_COMMAND_TIMEOUT_MILLIS = 1_000;

    private final RequestDispatcher requests;
    private final NodeActors actors;
    private final Replicas replicas;
    private final Catalog catalog;
    private final ReaderJobs reads;
    private final Set<ReplicaSlot<?>> ticking = new LinkedHashSet<>();
    private final ClientId client;
    private final Deadlines deadlines;
    private long lastRequestNumber;
    private long nextTickNanos = Long.MAX_VALUE;

    Participants(
            RequestDispatcher requests,
            NodeActors actors,
            Replicas replicas,
            Catalog catalog,
            ReaderJobs reads,
            ClientId client) {
        this.reads = reads;
        this.client = client;
        this.requests = requests;
        this.actors = actors;
        this.replicas = replicas;
        this.catalog = catalog;
        deadlines = new Deadlines(replicas, catalog, reads, this::propose);
    }

    void attachTo(ReplicaSlot<?> slot) {
        SlotContext context = new SlotContext(slot);
        slot.attach(new Participant(context), context);
        deadlines.opened(slot);
    }

    void leadershipOffered(ReplicaSlot<?> slot, long term) {
        if (slot.tableProtocol().has(Trait.TRANSACTIONS)
                && !slot.shard().equals(ShardId.SYSTEM)
                && catalog.versionRefusal(Feature.LOCK_HANDOVER, "handing locks over").isEmpty())
            slot.participant().leadershipOffered(term);
    }

    /// The replica has been opened, or has installed a snapshot: finds out which versions it has.
    void stateReplaced(ReplicaSlot<?> slot) {
        if (!slot.store.mergesConcurrentWrites())
            slot.versionsKeptSince(
                    slot.store.rows().gcHorizon().orElseGet(() -> keptByPolicy(slot)));
    }

    /// No replica collects versions before their age, or the shorter one that the table once had.
    private HybridTime keptByPolicy(ReplicaSlot<?> slot) {
        TableId table = slot.store.descriptor().table();
        Optional<TablePolicy> policy = catalog.replicaPolicy(table);
        if (policy.isEmpty()) return HybridTime.MAX;
        CurrentTime now = requests.now();
        long latest =
                Math.max(Participant.latestStampMillis(now.wall()), now.hybrid().millis()) + 1;
        HybridTime byAge =
                HybridTime.ofMillis(Math.max(0, latest - policy.get().versionAge().toMillis()));
        HybridTime byEarlierAge =
                catalog.policyChange(table).map(PolicyChange::historySince).orElse(HybridTime.ZERO);
        return HybridTime.max(byAge, byEarlierAge);
    }

    public boolean isTicking() {
        return nextTickNanos != Long.MAX_VALUE;
    }

    @Override
    public long nextTimerNanos() {
        return Math.min(nextTickNanos, deadlines.nextTimerNanos());
    }

    @Override
    public void run(CurrentTime now) {
        deadlines.run(now);
        long nowNanos = now.monotonicNanos();
        if (nowNanos < nextTickNanos) return;
        for (ReplicaSlot<?> slot : List.copyOf(ticking))
            if (replicas.running(slot.shard()) != slot || !tick(slot)) ticking.remove(slot);
        nextTickNanos = ticking.isEmpty() ? Long.MAX_VALUE : nowNanos + TICK_NANOS;
    }

    private boolean tick(ReplicaSlot<?> slot) {
        boolean drains = slot.tickDrain();
        boolean hasTransactions = slot.participant().tick() || drains;
        return slot.delayedAnswers().tick(requests.ofReplicas()) || hasTransactions;
    }

    /// Sends a command of the node itself to the slot's shard. Nobody waits for its answer.
    private void propose(ReplicaSlot<?> slot, Function<RequestTag, Command> command) {
        slot.stripe().onHost(() -> send(slot, OWN_COMMAND_TIMEOUT_MILLIS, command));
    }

    private void send(
            ReplicaSlot<?> slot,
            long timeoutMillis,
            Function<RequestTag, ? extends Operation> operation) {
        CurrentTime now = requests.now();
        RequestTag tag =
                new RequestTag(
                        new RequestId(client, ++lastRequestNumber),
                        0,
                        now.hybrid().plusMillis(timeoutMillis));
        Request request =
                new Request(
                        tag,
                        requests.self(),
                        slot.store.descriptor().table(),
                        slot.shard(),
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        operation.apply(tag));
        requests.router().requested(now, request, 0);
    }

    /// Any loop may call it, so it changes the node only through the replica's stripe.
    private final class SlotContext implements ParticipantContext, DelayedAnswers.Context {
        private final ReplicaSlot<?> slot;

        SlotContext(ReplicaSlot<?> slot) {
            this.slot = slot;
        }

        @Override
        public CurrentTime now() {
            return requests.now();
        }

        @Override
        public ShardStore store() {
            return slot.store;
        }

        @Override
        public ShardPrograms programs() {
            return slot.programs;
        }

        @Override
        public boolean mayHaveUnappliedWrite(Bytes key) {
            return slot.actor.actor.mayWriteAfter(slot.store.appliedIndex(), key);
        }

        @Override
        public HybridTime oldestReadableTime() {
            // A memory table keeps versions by their size, not by their age.
            if (slot.tableProtocol().has(Trait.IN_MEMORY)) return slot.versionsSince();
            HybridTime byPolicy = keptByPolicy(slot);
            // A cleanup by a clock that was ahead has removed more than the policy allows.
            return slot.versionsSince().isAfter(byPolicy) && slot.store.rows().gcHorizon().isEmpty()
                    ? byPolicy
                    : slot.versionsSince();
        }

        @Override
        public void submit(Request request) {
            Request sent = ReleasedSteps.toSend(request, catalog.clusterVersion());
            if (slot.readsInThisTurn(sent, requests.self(), now()))
                mark(CallMark.LOCK_PASSED_WITHIN_TURN);
            else slot.actor.offer(new ActorInput.RequestReceived<>(sent));
        }

        @Override
        public void tellLeader(TransactionQuery message, Duration timeout) {
            slot.stripe().onHost(() -> send(slot, timeout.toMillis(), _ -> message));
        }

        @Override
        public void requestAgain(Request request) {
            slot.requested(request);
        }

        @Override
        public NodeOutcome read(Query query) {
            return slot.read(query);
        }

        @Override
        public void answer(Request request, NodeOutcome outcome) {
            slot.answer(request.id(), outcome, requests.ofReplicas());
        }

        @Override
        public boolean canStartRead() {
            return reads.hasRoom();
        }

        @Override
        public void startRead(Readers.Job job, Consumer<Result> then) {
            reads.startFrom(slot.stripe(), job, then);
        }

        @Override
        public boolean isAwaited(Request request) {
            return slot.waiting.contains(request.id());
        }

        /// Completing no transaction leaves no record, and a full disk accepts it.
        @Override
        public void appendEmptyEntry() {
            propose(
                    slot,
                    tag ->
                            slot.tableProtocol().has(Trait.IN_MEMORY)
                                    ? new Command.EvaluatedWrite(tag, List.of())
                                    : new TransactionCommand.Complete(tag, List.of()));
        }

        @Override
        public void requestTicks() {
            if (!ticking.contains(slot)) slot.stripe().onHost(this::startTicks);
        }

        @Override
        public void mark(CoverageMark mark) {
            slot.stripe().onHost(() -> requests.markReached(slot.actor.address, mark));
        }

        private void startTicks() {
            if (ticking.add(slot))
                nextTickNanos = Math.min(nextTickNanos, now().monotonicNanos() + TICK_NANOS);
        }

        @Override
        public void resolve(PartInDoubt part) {
            recover(() -> actors.coordinator.resolve(part));
        }

        @Override
        public void finish(UnfinishedCommit commit) {
            recover(() -> actors.coordinator.finish(slot.shard(), commit));
        }

        private void recover(Runnable tellCoordinator) {
            slot.stripe()
                    .onHost(() -> {
                        tellCoordinator.run();
                        requests.fireNow(actors.coordinatorSlot, TransactionCoordinator.RECOVER);
                    });
        }
    }
}
