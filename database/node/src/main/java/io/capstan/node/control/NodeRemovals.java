package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.State;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.HandOver;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.MovesOffNode;
import io.capstan.node.control.job.MovesOffNode.Move;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.job.NodeWatch;
import io.capstan.node.control.job.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Runs the jobs of `node remove` and `node replace`: a drain ([MovesOffNode]), and a last step
/// that removes the node. It also empties a removed node that a shard still names because of a
/// manual member change or a recovery.
///
/// Each replica moves in a [MoveJob] if one can run. Otherwise the same change is asked for
/// directly: below cluster version 14, and where a drain would wait for the lost node for ever.
///
/// Invariant: one change removes the node, completes its job, and prevents its return.
record NodeRemovals(Catalog catalog, NodeWatch nodes, MemberChanges changes, PendingWrites writes) {
    boolean hasWork() {
        return catalog.jobs().stream().anyMatch(this::isActive)
                || catalog.removed().stream().anyMatch(node -> hasReplicas(node.id()));
    }

    private boolean isActive(JobEntry job) {
        return job.isRunning() && !NodeStates.isPaused(catalog, job);
    }

    void advance(Turn turn) {
        for (JobEntry job : List.copyOf(catalog.jobs())) if (isActive(job)) advance(turn, job);
        for (NodeEntry node : catalog.removed())
            if (hasReplicas(node.id()))
                drain(turn, new JobEntry(0, new Work.Remove(node.id()), true, State.DONE, ""));
    }

    private void advance(Turn turn, JobEntry job) {
        Work work = job.work();
        Optional<NodeId> lost = work.target().filter(catalog::isRemoved);
        if (lost.isPresent()) {
            String why = "node " + catalog.nameOf(lost.get()) + " was removed meanwhile";
            write(turn, job.withState(State.FAILED, why), List.of());
        } else if (hasReplicas(work.node())) {
            report(turn, job, drain(turn, job));
        } else if (catalog.shards().stream().anyMatch(this::isRefilling)) {
            report(
                    turn,
                    job,
                    "waiting until the successors of lost replicas have copied their rows");
        } else if (!changes.mayAdd(work.node())) {
            removeNode(turn, job);
        }
    }

    private void report(Turn turn, JobEntry job, String detail) {
        if (!detail.equals(job.detail()))
            write(turn, job.withState(State.RUNNING, detail), List.of());
    }

    /// A lost replica leaves a shard without a leader at once, before its successor has the rows.
    /// If the job ended then, the operator would believe that the shard can bear the next failure.
    /// A shard with a dead member is left out: the removal of that node may have to come first.
    private boolean isRefilling(ShardDescriptor shard) {
        Configuration members = shard.configuration();
        return members.isJoint()
                && members.outgoing().size() < members.voters().size()
                && catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS)
                && catalog.policyChange(shard.table()).filter(PolicyChange::isRunning).isEmpty()
                && NodeStates.voters(shard).stream().noneMatch(this::isDead);
    }

    private boolean hasReplicas(NodeId node) {
        return !catalog.shardsOn(node).isEmpty();
    }

    /// Starts as many moves as allowed. Returns the obstacle, empty for none.
    private String drain(Turn turn, JobEntry job) {
        NodeId leaving = job.work().node();
        Optional<NodeId> away = job.work().target().filter(node -> !nodes.isAlive(node));
        if (away.isPresent())
            return "waiting for node " + catalog.nameOf(away.get()) + ", which is not alive";
        SortedMap<NodeId, List<ShardDescriptor>> toMove = new TreeMap<>();
        String obstacle = "";
        for (ShardDescriptor shard : NodeStates.shardsOn(catalog, leaving)) {
            Optional<Job> other = Jobs.on(catalog, shard.shard());
            obstacle =
                    other.filter(its -> !isMoveOff(its, leaving))
                            .map(NodeRemovals::waitingFor)
                            .orElse(obstacle);
            if (other.isPresent() || changes.isChanging(shard)) continue;
            if (JobCreation.isShrinking(catalog, shard, leaving)) continue;
            boolean leaderless = catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS);
            NodeId from =
                    leaderless
                            ? ReplicaMove.nodeToMoveFirst(shard, leaving, this::isDead)
                            : leaving;
            if (leaderless && ReplicaMove.isWaitingForSuccessor(shard, from)) {
                ask(turn, job, from, new Move(shard, from));
                if (!givesUp(job, from)) obstacle = waitingFor(shard, from).orElse(obstacle);
            } else if (leaderless || !shard.configuration().isJoint()) {
                toMove.computeIfAbsent(from, _ -> new ArrayList<>()).add(shard);
            }
        }
        for (var each : toMove.entrySet()) {
            String standstill = move(turn, job, each.getKey(), each.getValue());
            if (obstacle.isEmpty()) obstacle = standstill;
        }
        return obstacle;
    }

    private static boolean isMoveOff(Job job, NodeId node) {
        return job.state() == Job.State.RUNNING
                && job.kind().equals(MoveJob.KIND)
                && MoveJob.from(job).equals(node);
    }

    /// Whether to go on without the data that only `from` has. For the job's own node the operator
    /// decides: they may be starting it again.
    private boolean givesUp(JobEntry job, NodeId from) {
        return isDead(from) && (job.nodeLost() || !from.equals(job.work().node()));
    }

    /// Nobody watches a removed node any more, and it hands nothing over.
    private boolean isDead(NodeId node) {
        return nodes.isDead(node) || catalog.isRemoved(node);
    }

    private static String waitingFor(Job job) {
        return "waiting for job "
                + job.id()
                + (job.state() == Job.State.PAUSED
                        ? ", which is paused; run: capstan job resume " + job.id()
                        : "");
    }

    private Optional<String> waitingFor(ShardDescriptor shard, NodeId from) {
        if (isDead(from)) return Optional.of(waitingFor(from));
        return HandOver.awaitedNodes(catalog, shard, from, this::isDead)
                .map(names -> "waiting for " + names + "; start or remove the nodes that are down");
    }

    private String waitingFor(NodeId node) {
        return "node "
                + catalog.nameOf(node)
                + " is down and has not handed over its data yet; start it again, or repeat"
                + " the command while it is down to continue without it";
    }

    private String move(Turn turn, JobEntry job, NodeId from, List<ShardDescriptor> shards) {
        var context = new JobContext(catalog, turn.now(), nodes, Optional.empty(), 0);
        var plan = MovesOffNode.ofRemoval(context, from, shards, job.work().target());
        List<NewJob> moves = new ArrayList<>();
        for (Move move : plan.moves())
            if (job.isRunning() && canBeJob(from, move)) moves.add(plan.jobOf(move, job.id()));
            else ask(turn, job, from, move);
        if (!moves.isEmpty()) writes.start(turn, JobStart.of(catalog, turn.now(), moves));
        return plan.standstill();
    }

    private boolean canBeJob(NodeId from, Move move) {
        ShardDescriptor shard = move.shard();
        return catalog.clusterVersion() >= Feature.MORE_JOBS.since()
                && !shard.configuration().isJoint()
                && catalog.policyChange(shard.table()).filter(PolicyChange::isRunning).isEmpty()
                && MoveJob.obstacle(catalog, shard, from, move.to(), nodes::isAlive).isEmpty();
    }

    private void ask(Turn turn, JobEntry job, NodeId from, Move move) {
        ShardDescriptor shard = move.shard();
        NodeId to = move.to();
        boolean hopeless = changes.hasFailedTooOften(shard);
        Optional<AdminOperation.ChangeMembers> change =
                catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS)
                        ? ReplicaMove.ofLeaderless(shard, from, to, givesUp(job, from))
                        : MoveJob.change(shard, from, to, hopeless, catalog);
        if (change.isEmpty() || !changes.canChange(shard)) return;
        if (hopeless) changes.endAttempt(shard);
        changes.ask(turn, shard, change.get(), shard.replicaOn(to).isPresent());
    }

    private void removeNode(Turn turn, JobEntry job) {
        NodeId node = job.work().node();
        NodeEntry entry =
                catalog.node(node).orElseGet(() -> new NodeEntry(node, node.toString(), ""));
        List<Mutation> rows = new ArrayList<>();
        rows.add(new Mutation.Delete(CatalogKeys.node(node)));
        rows.add(
                new Mutation.Put(
                        CatalogKeys.removedNode(node), NodeEntryCodec.INSTANCE.encode(entry)));
        if (NodeStates.isDrained(catalog, node))
            rows.add(new Mutation.Delete(JobKeys.drained(node)));
        if (catalog.row(Localities.key(node)).isPresent())
            rows.add(new Mutation.Delete(Localities.key(node)));
        write(turn, job.withState(State.DONE, ""), rows);
    }

    private void write(Turn turn, JobEntry next, List<Mutation> more) {
        Bytes key = CatalogKeys.job(next.id());
        List<Condition> conditions =
                List.of(
                        SystemTableRequests.unchanged(catalog, key),
                        SystemTableRequests.unchanged(
                                catalog, CatalogKeys.node(next.work().node())),
                        // No new shard may name the node.
                        SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_SHARD));
        List<Mutation> mutations = new ArrayList<>(more);
        mutations.add(JobCreation.put(next));
        writes.write(turn, key, conditions, mutations);
    }
}
