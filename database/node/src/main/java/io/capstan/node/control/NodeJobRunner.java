package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.actor.ActorStatus;
import io.capstan.core.actor.Liveness;
import io.capstan.core.actor.Outbox;
import io.capstan.core.actor.Timer;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.State;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogActor;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Runs the cluster's jobs while this node leads the system group: moves the replicas off the node
/// that a job is about, shard by shard, and removes the node once no shard names it.
///
/// The runner keeps no state that matters: what is left to do follows from the catalog. Every step
/// can be repeated and is guarded, a member change by the shard's epoch, a change of the system
/// table by the rows it was derived from. So a crash only costs time, and two nodes that both
/// believe to lead do no harm. The runner also adds missing spares ([SparePlacement]), and moves
/// replicas off a removed node that a shard still names because of a manual member change. And it
/// advances changes of policies ([PolicyChangeStep]), and resizes the [SystemGroup].
///
/// Invariants
/// 1. At most one change per shard is in progress from here, and at most [#MAX_MOVES] in all.
/// 2. One change removes the node, completes its job, and prevents its return.
public final class NodeJobRunner implements CatalogActor {
    /// Starts the runner.
    public static final Timer ADVANCE = new Timer("advance-jobs");

    /// The most shards that change their members at once: each one fills a replica from a snapshot,
    /// and the cluster must go on serving. The others wait.
    static final int MAX_MOVES = 4;

    /// After so many failed changes of a shard whose new replica existed, that replica is replaced
    /// by one with another id.
    static final int MAX_FAILED_MOVES = 3;

    private static final Duration PAUSE = Duration.ofMillis(250);

    /// The pause while only the system group waits for nodes.
    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);

    /// Stands among the numbers of jobs for the change of the cluster's version; jobs count from 1.
    /// The policy change of a table has the negated id of the table.
    private static final long OF_VERSION = 0;

    private record PendingMove(ShardId shard, boolean replicaExists) {}

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final Function<NodeId, Liveness> liveness;
    private final NodeId self;
    private final MemberVersions members;
    private final SystemGroup systemGroup;
    private final SortedMap<RequestId, PendingMove> moves = new TreeMap<>();
    private final SortedMap<RequestId, Long> pendingWrites = new TreeMap<>();
    private final SortedMap<ShardId, Long> changedEpochs = new TreeMap<>();
    private final SortedMap<ShardId, List<MemberChange>> lastChanges = new TreeMap<>();
    private final SortedMap<ShardId, Integer> failures = new TreeMap<>();
    private boolean leading;

    /// `liveness`: this node's opinion of others. `calls`: a session of its own, because its calls
    /// can take long.
    public NodeJobRunner(
            Catalog catalog,
            SystemTableRequests calls,
            NodeId self,
            Function<NodeId, Liveness> liveness,
            Function<NodeId, Duration> aliveFor,
            MemberVersions members) {
        systemGroup = new SystemGroup(catalog, self, liveness, aliveFor);
        this.catalog = catalog;
        this.calls = calls;
        this.self = self;
        this.liveness = liveness;
        this.members = members;
    }

    /// A local replica reports the leader of its shard. Returns whether there is something to do.
    public boolean leadership(ShardId shard, NodeId leader) {
        if (!shard.equals(ShardId.SYSTEM)) return false;
        leading = leader.equals(self);
        changedEpochs.clear();
        lastChanges.keySet().retainAll(moves.values().stream().map(PendingMove::shard).toList());
        failures.clear();
        return hasWork();
    }

    /// The local replica was closed.
    public void closed(ShardId shard) {
        if (shard.equals(ShardId.SYSTEM)) leading = false;
    }

    /// Whether this node has a job to run.
    public boolean hasWork() {
        return leading && catalog.version() > 0 && (hasJobs() || !systemGroup.isSettled());
    }

    private boolean hasJobs() {
        return catalog.jobs().stream().anyMatch(JobEntry::isRunning)
                || !catalog.runningPolicyChanges().isEmpty()
                || catalog.wantedVersion() > catalog.clusterVersion()
                || catalog.removed().stream().anyMatch(node -> hasReplicas(node.id()))
                || catalog.shards().stream()
                        .anyMatch(shard -> SparePlacement.isSpareMissing(catalog, shard));
    }

    private boolean hasReplicas(NodeId node) {
        return catalog.shards().stream().anyMatch(shard -> shard.replicaOn(node).isPresent());
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        if (!hasWork()) return;
        resizeSystemGroup(now, out);
        for (JobEntry job : List.copyOf(catalog.jobs()))
            if (job.isRunning()) advance(now, job, out);
        for (NodeEntry node : catalog.removed())
            if (hasReplicas(node.id()))
                moveReplicasAway(now, node.id(), Optional.empty(), true, out);
        for (PolicyChange change : catalog.runningPolicyChanges()) alter(now, change, out);
        addSpares(now, out);
        raiseVersion(now, out);
        out.schedule(ADVANCE, hasJobs() ? PAUSE : LONG_PAUSE);
    }

    private void resizeSystemGroup(CurrentTime now, Outbox<NoMessage> out) {
        systemGroup.tableRow().ifPresent(row -> writeSystemTableRow(now, row, out));
        ShardDescriptor shard = systemGroup.shard();
        if (isChanging(shard) || moves.size() >= MAX_MOVES || !calls.hasRoom()) return;
        Optional<AdminOperation.ChangeMembers> change = systemGroup.change();
        if (change.isEmpty()) return;
        if (failures.getOrDefault(shard.shard(), 0) >= MAX_FAILED_MOVES) {
            failures.remove(shard.shard());
            change = systemGroup.removalOfLearners();
        }
        boolean begun = !shard.configuration().learners().isEmpty();
        change.ifPresent(members -> ask(now, shard, members, begun, out));
    }

    private void writeSystemTableRow(CurrentTime now, Mutation row, Outbox<NoMessage> out) {
        long number = -TableId.SYSTEM.value();
        if (pendingWrites.containsValue(number) || !calls.hasRoom()) return;
        Condition unchanged = SystemTableRequests.unchanged(catalog, row.key());
        Request call = calls.change(now, List.of(unchanged), List.of(row));
        pendingWrites.put(call.id(), number);
        out.call(call);
    }

    private void alter(CurrentTime now, PolicyChange change, Outbox<NoMessage> out) {
        var resize =
                new ShardResize(
                        change.to().replicas(), ReplicaPlacement.of(catalog, this::isAlive));
        if (change.stage() == PolicyChange.Stage.RESIZE && change.to().quorum().isEmpty())
            for (ShardDescriptor shard : catalog.shardsOf(change.table()).values())
                if (!isChanging(shard) && moves.size() < MAX_MOVES && calls.hasRoom())
                    resize.of(shard).ifPresent(members -> ask(now, shard, members, false, out));
        long number = -change.table().value();
        if (pendingWrites.containsValue(number) || !calls.hasRoom()) return;
        // When the change is done, the cluster must survive what the table's new card says.
        if (change.isResizing() && systemGroup.isGrowingFor(change.to().replicas())) return;
        var step = new PolicyChangeStep(catalog, change, resize);
        List<Mutation> mutations = step.mutations(now.hybrid());
        if (mutations.isEmpty()) return;
        Request call = calls.change(now, step.conditions(mutations), mutations);
        pendingWrites.put(call.id(), number);
        out.call(call);
    }

    /// Raises the cluster's version once no member's data folder opens to an older program any
    /// more.
    private void raiseVersion(CurrentTime now, Outbox<NoMessage> out) {
        int wanted = catalog.wantedVersion();
        if (wanted == catalog.clusterVersion()
                || !members.notRequiring(catalog, wanted).isEmpty()
                || pendingWrites.containsValue(OF_VERSION)
                || !calls.hasRoom()) return;
        Request call =
                calls.change(
                        now,
                        List.of(
                                SystemTableRequests.unchanged(
                                        catalog, CatalogKeys.CLUSTER_VERSION)),
                        List.of(
                                new Mutation.Put(
                                        CatalogKeys.CLUSTER_VERSION, Bytes.ofLong(wanted))));
        pendingWrites.put(call.id(), OF_VERSION);
        out.call(call);
    }

    private void advance(CurrentTime now, JobEntry job, Outbox<NoMessage> out) {
        Work work = job.work();
        Optional<NodeId> lost = work.target().filter(catalog::isRemoved);
        if (lost.isPresent()) {
            String why = "node " + catalog.nameOf(lost.get()) + " was removed meanwhile";
            write(now, job, job.withState(State.FAILED, why), List.of(), out);
        } else if (hasReplicas(work.node())) {
            String obstacle =
                    moveReplicasAway(now, work.node(), work.target(), job.nodeLost(), out);
            if (!obstacle.equals(job.detail()))
                write(now, job, job.withState(State.RUNNING, obstacle), List.of(), out);
        } else if (!mayGetReplica(work.node())) {
            removeNode(now, job, out);
        }
    }

    /// A change that was asked for before the node's job began adds it before any row says so.
    private boolean mayGetReplica(NodeId node) {
        return catalog.shards().stream()
                .filter(this::isChanging)
                .flatMap(shard -> lastChanges.getOrDefault(shard.shard(), List.of()).stream())
                .anyMatch(change ->
                        change instanceof MemberChange.AddVoter(Member added)
                                && added.node().equals(node));
    }

    // ---- moving --------------------------------------------------------------------------------

    /// Starts as many moves as allowed. Returns the obstacle, empty for none.
    ///
    /// `lost`: if `leaving` is considered dead, do not wait for data that only it has. Otherwise
    /// the operator decides: they may be starting the node again.
    private String moveReplicasAway(
            CurrentTime now,
            NodeId leaving,
            Optional<NodeId> target,
            boolean lost,
            Outbox<NoMessage> out) {
        Optional<NodeId> away = target.filter(node -> !isAlive(node));
        if (away.isPresent())
            return "waiting for node " + catalog.nameOf(away.get()) + ", which is not alive";
        ReplicaPlacement placement = ReplicaPlacement.of(catalog, this::isAlive, leaving);
        String obstacle = "";
        for (ShardDescriptor shard : catalog.shards()) {
            if (shard.replicaOn(leaving).isEmpty() || isChanging(shard)) continue;
            if (JobCreation.isShrinking(catalog, shard, leaving)) continue;
            boolean leaderless = catalog.isLeaderless(shard);
            NodeId from =
                    leaderless
                            ? ReplicaMove.nodeToMoveFirst(shard, leaving, this::isDead)
                            : leaving;
            boolean givesUp = isDead(from) && (lost || !from.equals(leaving));
            Optional<NodeId> to =
                    leaderless && ReplicaMove.isWaitingForSuccessor(shard, from)
                            ? Optional.of(from)
                            : target.filter(node -> !JobCreation.hasVoter(shard, node))
                                    .or(() -> placement.of(shard));
            // A spare or a learner is removed even if no other node can take one.
            if (!JobCreation.hasVoter(shard, leaving)) to = to.or(() -> Optional.of(leaving));
            if (to.isEmpty())
                obstacle = "no live node can take a replica of shard " + shard.shard();
            else if (moves.size() < MAX_MOVES) move(now, shard, from, to.get(), givesUp, out);
            if (leaderless
                    && ReplicaMove.isWaitingForSuccessor(shard, from)
                    && isDead(from)
                    && !givesUp) obstacle = waitingFor(from);
        }
        return obstacle;
    }

    private String waitingFor(NodeId node) {
        return "node "
                + catalog.nameOf(node)
                + " is down and has not handed over its data yet; start it again, or repeat"
                + " the command while it is down to continue without it";
    }

    private boolean isAlive(NodeId node) {
        return liveness.apply(node) == Liveness.ALIVE;
    }

    /// A suspected node is not dead yet.
    private boolean isDead(NodeId node) {
        return liveness.apply(node) == Liveness.DEAD;
    }

    /// Whether this node is changing the shard, or has changed it and the catalog does not show it
    /// yet.
    private boolean isChanging(ShardDescriptor shard) {
        return changedEpochs.getOrDefault(shard.shard(), 0L) > shard.epoch()
                || moves.values().stream().anyMatch(move -> move.shard.equals(shard.shard()));
    }

    private void move(
            CurrentTime now,
            ShardDescriptor shard,
            NodeId leaving,
            NodeId to,
            boolean givesUp,
            Outbox<NoMessage> out) {
        boolean alone = catalog.jobs().stream().filter(JobEntry::isRunning).count() <= 1;
        boolean hopeless = failures.getOrDefault(shard.shard(), 0) >= MAX_FAILED_MOVES;
        Optional<AdminOperation.ChangeMembers> change =
                catalog.isLeaderless(shard)
                        ? ReplicaMove.ofLeaderless(shard, leaving, to, givesUp)
                        : (hopeless
                                        ? ReplicaMove.removeLearner(shard, to)
                                        : Optional.<AdminOperation.ChangeMembers>empty())
                                .or(() ->
                                        ReplicaMove.of(
                                                shard,
                                                leaving,
                                                to,
                                                node -> alone || !isAlive(node)));
        if (change.isEmpty() || !calls.hasRoom()) return;
        if (hopeless) failures.remove(shard.shard());
        ask(now, shard, change.get(), shard.replicaOn(to).isPresent(), out);
    }

    private void ask(
            CurrentTime now,
            ShardDescriptor shard,
            AdminOperation.ChangeMembers change,
            boolean begun,
            Outbox<NoMessage> out) {
        Request call = calls.changeMembers(now, shard, change);
        moves.put(call.id(), new PendingMove(shard.shard(), begun));
        lastChanges.put(shard.shard(), change.changes());
        out.call(call);
    }

    private void addSpares(CurrentTime now, Outbox<NoMessage> out) {
        ReplicaPlacement placement = ReplicaPlacement.of(catalog, this::isAlive);
        for (ShardDescriptor shard : catalog.shards())
            if (SparePlacement.isSpareMissing(catalog, shard)
                    && !isChanging(shard)
                    && moves.size() < MAX_MOVES
                    && calls.hasRoom())
                SparePlacement.of(shard, placement)
                        .ifPresent(change -> ask(now, shard, change, false, out));
    }

    private void moveFinished(PendingMove move, Outcome outcome) {
        if (outcome instanceof Outcome.Done done
                && done.result() instanceof Result.AdminCompleted(long epoch)) {
            changedEpochs.put(move.shard, epoch);
            failures.remove(move.shard);
        } else if (move.replicaExists) {
            failures.merge(move.shard, 1, Integer::sum);
        }
    }

    // ---- the rows ------------------------------------------------------------------------------

    /// No shard names the node any more: one change removes it and completes its job.
    private void removeNode(CurrentTime now, JobEntry job, Outbox<NoMessage> out) {
        NodeId node = job.work().node();
        NodeEntry entry =
                catalog.node(node).orElseGet(() -> new NodeEntry(node, node.toString(), ""));
        write(
                now,
                job,
                job.withState(State.DONE, ""),
                List.of(
                        new Mutation.Delete(CatalogKeys.node(node)),
                        new Mutation.Put(
                                CatalogKeys.removedNode(node),
                                NodeEntryCodec.INSTANCE.encode(entry))),
                out);
    }

    private void write(
            CurrentTime now,
            JobEntry job,
            JobEntry next,
            List<Mutation> more,
            Outbox<NoMessage> out) {
        if (pendingWrites.containsValue(job.id()) || !calls.hasRoom()) return;
        List<Condition> conditions =
                List.of(
                        SystemTableRequests.unchanged(catalog, CatalogKeys.job(job.id())),
                        SystemTableRequests.unchanged(catalog, CatalogKeys.node(job.work().node())),
                        // No new shard may name the node.
                        SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_SHARD));
        List<Mutation> mutations = new ArrayList<>(more);
        mutations.add(JobCreation.put(next));
        Request call = calls.change(now, conditions, mutations);
        pendingWrites.put(call.id(), job.id());
        out.call(call);
    }

    @Override
    public void answered(CurrentTime now, RequestId call, Outcome outcome, Outbox<NoMessage> out) {
        calls.answered(call);
        pendingWrites.remove(call);
        PendingMove move = moves.remove(call);
        if (move != null) moveFinished(move, outcome);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                hasWork() ? "moving" : "idle",
                0,
                0,
                catalog.version(),
                0,
                NodeId.NONE,
                "moves=" + moves.size());
    }

    @Override
    public void checkInvariants() {
        Invariant.check(
                moves.size() <= MAX_MOVES
                        && moves.values().stream().map(PendingMove::shard).distinct().count()
                                == moves.size(),
                "moves under way: %s",
                moves);
    }
}
