package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses the next moves that empty a node, for a drain or for healing. Each replica goes to the
/// live node that holds the fewest, so that the balancer has little to move afterwards.
final class MovesOffNode {
    /// The most moves off one node at once: each fills a replica, and the cluster must go on
    /// serving. The others wait.
    static final int MAX_MOVES = 4;

    /// After a move to a node has failed, that node gets no replica for this time.
    static final Duration AVOID_TARGET = Duration.ofSeconds(30);

    /// Why a shard does not move now.
    record Obstacle(Cause cause, String text) {}

    /// The most serious one comes first.
    enum Cause {
        NO_MAJORITY,
        MAY_LOSE_WRITES,
        NO_NODE,
        ALTERED,
        /// It will pass by itself.
        BUSY
    }

    private final JobContext context;
    private final Catalog catalog;
    private final NodeId node;
    private final SortedMap<NodeId, Integer> replicaCounts = new TreeMap<>();
    private final SortedMap<NodeId, Job> recentFailures = new TreeMap<>();
    private final List<NewJob> moves = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();
    private int running;

    /// `shards`: those that are to leave the node.
    MovesOffNode(JobContext context, NodeId node, List<ShardDescriptor> shards) {
        this.context = context;
        catalog = context.catalog();
        this.node = node;
        for (NodeEntry other : catalog.nodes())
            if (context.isAlive(other.id()) && NodeStates.takesReplicas(catalog, other.id()))
                replicaCounts.put(other.id(), 0);
        for (ShardDescriptor shard : catalog.shards())
            shard.holders().forEach(member -> count(member.node()));
        Jobs.ofKind(catalog, MoveJob.KIND).forEach(this::note);
        shards.forEach(this::plan);
    }

    /// The most serious obstacle; empty while something moves.
    Optional<Obstacle> obstacle() {
        if (running > 0 || !moves.isEmpty()) return Optional.empty();
        return obstacles.stream().min(Comparator.comparing(Obstacle::cause));
    }

    /// Starts the moves, and stores the progress of the job that has `left` shards to move.
    JobStep step(Job job, int left, String detail) {
        long total = Math.max(job.total(), job.done() + left);
        Job next = job.withProgress(total - left, total).withDetail(detail);
        if (!moves.isEmpty())
            return new JobStep.Start(
                    next, moves.stream().map(move -> move.because("for job " + job.id())).toList());
        return next.equals(job) ? new JobStep.Wait(detail) : JobStep.save(next);
    }

    private void note(Job move) {
        NodeId to = MoveJob.to(move);
        if (move.state() == Job.State.FAILED
                && context.sinceUpdate(move).compareTo(AVOID_TARGET) < 0)
            recentFailures.put(to, move);
        if (move.hasEnded() || move.state() == Job.State.PAUSED) return;
        if (MoveJob.from(move).equals(node)) running++;
        if (catalog.shard(move.shards().getFirst())
                .filter(shard -> !shard.holdsRowsOn(to))
                .isPresent()) count(to);
    }

    private void plan(ShardDescriptor shard) {
        if (running + moves.size() >= MAX_MOVES) return;
        Optional<Obstacle> obstacle = obstacleOf(shard);
        if (obstacle.isPresent()) obstacles.add(obstacle.get());
        else if (NodeStates.hasVoter(shard, node)) planSuccessor(shard);
        else moves.add(MoveJob.of(catalog, shard, node, NodeId.NONE, true));
    }

    private Optional<Obstacle> obstacleOf(ShardDescriptor shard) {
        boolean leaderless = catalog.isLeaderless(shard);
        boolean isSpare = !shard.holdsRowsOn(node);
        if (!isSpare && !HandOver.isComplete(catalog, shard, context::isAlive))
            return Optional.of(
                    new Obstacle(
                            leaderless ? Cause.MAY_LOSE_WRITES : Cause.NO_MAJORITY,
                            HandOver.risk(catalog, shard)));
        boolean altered =
                catalog.policyChange(shard.table()).filter(PolicyChange::isRunning).isPresent();
        return Jobs.busyReason(catalog, shard.shard())
                .or(() ->
                        shard.configuration().isJoint()
                                ? Optional.of(
                                        Jobs.nameOf(catalog, shard.shard())
                                                + " is changing its members")
                                : Optional.empty())
                .map(why -> new Obstacle(altered ? Cause.ALTERED : Cause.BUSY, why));
    }

    private void planSuccessor(ShardDescriptor shard) {
        List<NodeId> free =
                replicaCounts.keySet().stream()
                        .filter(other -> !NodeStates.hasVoter(shard, other))
                        .sorted(Comparator.comparing(replicaCounts::get))
                        .toList();
        Optional<NodeId> to =
                free.stream().filter(other -> !recentFailures.containsKey(other)).findFirst();
        if (to.isPresent()) {
            moves.add(MoveJob.of(catalog, shard, node, to.get(), true));
            count(to.get());
        } else if (free.isEmpty()) {
            obstacles.add(
                    new Obstacle(
                            Cause.NO_NODE,
                            "no other live node can take a replica of table '"
                                    + Jobs.tableName(catalog, shard)
                                    + "'"));
        } else {
            Job failed = Objects.requireNonNull(recentFailures.get(free.getFirst()));
            obstacles.add(
                    new Obstacle(
                            Cause.BUSY,
                            "a move has failed, and is tried again: " + failed.detail()));
        }
    }

    private void count(NodeId holder) {
        replicaCounts.computeIfPresent(holder, (_, replicas) -> replicas + 1);
    }
}
