package io.capstan.sim.commit;

import static io.capstan.sim.commit.Sites.COORDINATOR;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.TicketSequence;
import io.capstan.node.actor.Timers;
import io.capstan.sim.disk.DeviceScheduler;
import io.capstan.sim.disk.SimStore;
import io.capstan.sim.disk.StoreProfile;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import io.capstan.transaction.coordinator.TransactionCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Capstan's own three-phase commit on the sites: each has a real [TransactionCoordinator], and
/// each shard a real [ShardStore]. This class only stands in for the router and the logs.
final class QuorumCommit {
    private static final long TICK_MILLIS = 50;
    private static final long PATIENCE_MILLIS = 1_000;
    private static final long NO_ANSWER_MILLIS = 500;

    /// The stores are never written, so their devices have nothing to do.
    private static final DeviceScheduler IDLE_DEVICE =
            new DeviceScheduler() {
                @Override
                public long nanos() {
                    return 0;
                }

                @Override
                public void after(long nanos, Runnable task) {}
            };

    private final Sites sites;
    private final ThreeShards directory = new ThreeShards();
    private final List<TransactionCoordinator<Message>> coordinators = new ArrayList<>();
    private final List<ShardStore> stores = new ArrayList<>();
    private final ActorOutbox<Message> out =
            new ActorOutbox<>(
                    ActorAddress.ofNode(new NodeId(1)),
                    new Stripes(Loops.ONE, new TicketSequence()),
                    new Timers(1));
    private final Attempt attempt = Attempt.first(new TransactionId(0, 1));

    QuorumCommit(Sites sites) {
        this.sites = sites;
        for (int site : Sites.ALL)
            coordinators.add(
                    new TransactionCoordinator<>(
                            new NodeId(site + 1L), new ClientId((site + 1L) << 32), directory));
        SimStore store = new SimStore(StoreProfile.DEFAULT, IDLE_DEVICE, new Randomness(0));
        for (ShardDescriptor shard : directory.shardsOf(ThreeShards.TABLE).values())
            stores.add(ShardStore.create(store, new ReplicaId(1), shard, 1, new RowCache(1 << 10)));
    }

    void start() {
        List<Mutation> writes = new ArrayList<>();
        for (int shard : Sites.SHARDS)
            writes.add(new Mutation.Put(ThreeShards.keyOf(shard), Bytes.utf8("new")));
        var part =
                new CommitRequest.TablePart(
                        ThreeShards.TABLE, new ReadWriteSet(List.of(), List.of(), writes));
        var commit =
                new CommitRequest(
                        attempt,
                        0,
                        true,
                        List.of(part),
                        List.of(),
                        HybridTime.ZERO,
                        false,
                        CommitProtocol.THREE_PHASE);
        var tag = new RequestTag(new RequestId(new ClientId(1), 1), 0, HybridTime.MAX);
        step(
                COORDINATOR,
                new ActorInput.RequestReceived<>(
                        new Request(
                                tag,
                                NodeId.client(1),
                                ThreeShards.TABLE,
                                ShardId.NONE,
                                0,
                                Consistency.LINEARIZABLE,
                                SessionToken.NONE,
                                TraceContext.NONE,
                                commit)));
        Sites.ALL.forEach(this::tick);
    }

    private void step(int site, ActorInput<Message> input) {
        long millis = sites.nowMillis();
        var now =
                new CurrentTime(
                        millis * 1_000_000,
                        TimeInterval.around(millis, 0),
                        HybridTime.ofMillis(millis));
        coordinators.get(site).on(now, input, out);
        for (Request call : out.calls) route(site, call);
        out.clear();
    }

    /// A coordinator takes the first answer to a request.
    private void route(int from, Request call) {
        int shard = Math.toIntExact(call.shard().value());
        Consumer<NodeOutcome> answer =
                outcome -> step(from, new ActorInput.CallAnswered<>(call.id(), outcome));
        sites.send(
                from,
                shard,
                () -> {
                    NodeOutcome outcome = apply(shard, (Command) call.operation());
                    sites.send(shard, from, () -> answer.accept(outcome));
                });
        sites.after(from, NO_ANSWER_MILLIS, () -> answer.accept(new Outcome.Unknown("no answer")));
    }

    private NodeOutcome apply(int shard, Command command) {
        ShardStore store = stores.get(shard - 1);
        HybridTime before = HybridTime.max(store.appliedStamp(), command.after());
        HybridTime stamp = HybridTime.max(before.next(), HybridTime.ofMillis(sites.nowMillis()));
        NodeOutcome outcome = store.apply(store.appliedIndex() + 1, 1, stamp, command);
        sites.enter(shard, stateOf(shard, store));
        return outcome;
    }

    private SiteState stateOf(int shard, ShardStore store) {
        NodeOutcome read = store.read(new Query.Get(List.of(ThreeShards.keyOf(shard))));
        if (!((Result.Rows) ((Outcome.Done) read).result()).rows().isEmpty())
            return SiteState.COMMITTED;
        if (store.transactions().outcome(attempt, store.appliedStamp()).isPresent())
            return SiteState.ABORTED;
        return store.transactions()
                .votes()
                .of(attempt)
                .map(vote -> SiteState.valueOf(vote.state().name()))
                .orElse(SiteState.WORKING);
    }

    private void tick(int site) {
        if (site != COORDINATOR) recoverIfInDoubt(site, stores.get(site - 1));
        step(site, new ActorInput.TimerFired<>(TransactionCoordinator.RECOVER));
        if (Sites.SHARDS.stream().anyMatch(shard -> !sites.state(shard).isFinal()))
            sites.after(site, TICK_MILLIS, () -> tick(site));
    }

    private void recoverIfInDoubt(int site, ShardStore store) {
        Optional<CommitVote> vote = store.transactions().votes().of(attempt);
        for (PreparedPart part : store.transactions().prepared().of(attempt)) {
            boolean isOld = sites.nowMillis() - part.preparedAt().millis() >= PATIENCE_MILLIS;
            coordinators.get(site).resolve(new PartInDoubt(store.shard(), part, vote, isOld));
        }
    }
}
