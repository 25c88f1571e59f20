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
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.job.NodeWatch;
import io.capstan.node.control.job.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the jobs of `node remove` and `node replace`: moves the replicas off the node, shard by
/// shard, and removes the node once no shard names it. It also moves replicas off a removed node
/// that a shard still names because of a manual member change or a recovery.
///
/// Invariant: one change removes the node, completes its job, and prevents its return.
record NodeRemovals(Catalog catalog, NodeWatch nodes, MemberChanges changes, PendingWrites writes) {
    boolean hasWork() {
        return catalog.jobs().stream().anyMatch(JobEntry::isRunning)
                || catalog.removed().stream().anyMatch(node -> hasReplicas(node.id()));
    }

    void advance(Turn turn) {
        for (JobEntry job : List.copyOf(catalog.jobs())) if (job.isRunning()) advance(turn, job);
        for (NodeEntry node : catalog.removed())
            if (hasReplicas(node.id())) moveReplicasAway(turn, node.id(), Optional.empty(), true);
    }

    private void advance(Turn turn, JobEntry job) {
        Work work = job.work();
        Optional<NodeId> lost = work.target().filter(catalog::isRemoved);
        if (lost.isPresent()) {
            String why = "node " + catalog.nameOf(lost.get()) + " was removed meanwhile";
            write(turn, job.withState(State.FAILED, why), List.of());
        } else if (hasReplicas(work.node())) {
            String obstacle = moveReplicasAway(turn, work.node(), work.target(), job.nodeLost());
            if (!obstacle.equals(job.detail()))
                write(turn, job.withState(State.RUNNING, obstacle), List.of());
        } else if (!changes.mayAdd(work.node())) {
            removeNode(turn, job);
        }
    }

    private boolean hasReplicas(NodeId node) {
        return !catalog.shardsOn(node).isEmpty();
    }

    /// Starts as many moves as allowed. Returns the obstacle, empty for none.
    ///
    /// `lost`: if `leaving` is considered dead, do not wait for data that only it has. Otherwise
    /// the operator decides: they may be starting the node again.
    private String moveReplicasAway(
            Turn turn, NodeId leaving, Optional<NodeId> target, boolean lost) {
        Optional<NodeId> away = target.filter(node -> !nodes.isAlive(node));
        if (away.isPresent())
            return "waiting for node " + catalog.nameOf(away.get()) + ", which is not alive";
        ReplicaPlacement placement = ReplicaPlacement.of(catalog, nodes::isAlive, leaving);
        String obstacle = "";
        for (ShardDescriptor shard : NodeStates.shardsOn(catalog, leaving)) {
            Optional<Job> other = Jobs.on(catalog, shard.shard());
            if (other.isPresent()) obstacle = waitingFor(other.get());
            if (other.isPresent() || changes.isChanging(shard)) continue;
            if (JobCreation.isShrinking(catalog, shard, leaving)) continue;
            boolean leaderless = catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS);
            NodeId from =
                    leaderless
                            ? ReplicaMove.nodeToMoveFirst(shard, leaving, this::isDead)
                            : leaving;
            boolean givesUp = isDead(from) && (lost || !from.equals(leaving));
            boolean handsOver = leaderless && ReplicaMove.isWaitingForSuccessor(shard, from);
            Optional<NodeId> to =
                    handsOver
                            ? Optional.of(from)
                            : target.filter(node -> !NodeStates.hasVoter(shard, node))
                                    .filter(node ->
                                            placement
                                                    .ruleOf(shard)
                                                    .allowsMove(
                                                            NodeStates.voters(shard), from, node))
                                    .or(() -> placement.of(shard, from));
            // A spare or a learner is removed even if no other node can take one.
            if (!NodeStates.hasVoter(shard, leaving)) to = to.or(() -> Optional.of(leaving));
            if (to.isEmpty())
                obstacle = "no live node can take a replica of shard " + shard.shard();
            else if (changes.canChange(shard)) move(turn, shard, from, to.get(), givesUp);
            if (handsOver && isDead(from) && !givesUp) obstacle = waitingFor(from);
        }
        return obstacle;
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

    private String waitingFor(NodeId node) {
        return "node "
                + catalog.nameOf(node)
                + " is down and has not handed over its data yet; start it again, or repeat"
                + " the command while it is down to continue without it";
    }

    private void move(
            Turn turn, ShardDescriptor shard, NodeId leaving, NodeId to, boolean givesUp) {
        boolean alone = catalog.jobs().stream().filter(JobEntry::isRunning).count() <= 1;
        boolean hopeless = changes.hasFailedTooOften(shard);
        Optional<AdminOperation.ChangeMembers> change =
                catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS)
                        ? ReplicaMove.ofLeaderless(shard, leaving, to, givesUp)
                        : ReplicaMove.removeLearner(shard, to)
                                .filter(_ -> hopeless)
                                .or(() ->
                                        ReplicaMove.of(
                                                shard,
                                                leaving,
                                                to,
                                                node -> alone || !nodes.isAlive(node)));
        if (change.isEmpty()) return;
        if (hopeless) changes.forgetFailures(shard);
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
