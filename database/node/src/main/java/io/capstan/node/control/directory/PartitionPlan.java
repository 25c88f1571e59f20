package io.capstan.node.control.directory;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.split.SplitJob;
import io.capstan.placement.PlacementRule;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses the next job that brings one partition to its placement.
///
/// | the catalog shows | next job |
/// | --- | --- |
/// | the partition has an entry, and its shard has other keys too | a split at an edge of its span |
/// | a member outside the placement | a move to the best node within it; among equals the emptiest |
/// | no voter where the leader should be | a move there, if the [PlacementRule] finds that better |
///
/// Invariant: a shard moves to an entry's placement only once it has no other keys, so no other
/// partition's rows follow it.
final class PartitionPlan {
    /// After a job has failed or was cancelled, its shard is left alone for so long.
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /// After a move to a node has failed, other nodes are preferred for so long.
    private static final Duration AVOID_TARGET = Duration.ofSeconds(60);

    final ShardDescriptor shard;
    final PlacementRule rule;

    private final JobContext context;
    private final Catalog catalog;
    private final List<Bytes> missingEdges;
    private final List<NodeId> outside;

    private record Move(NodeId from, NodeId to, long cost) {}

    /// `shard`: the one that holds the partition.
    private PartitionPlan(
            JobContext context, ShardDescriptor shard, Optional<DirectoryEntry> entry) {
        this.context = context;
        this.shard = shard;
        catalog = context.catalog();
        Placement placement =
                entry.map(DirectoryEntry::placement)
                        .orElseGet(() -> Placement.in(context.catalog().rows(), shard.table()));
        rule = new PlacementRule(Localities.in(catalog.rows()), placement);
        missingEdges =
                entry.stream()
                        .flatMap(its -> Stream.of(its.span().from(), its.span().until()))
                        .filter(edge ->
                                shard.range().contains(edge) && !edge.equals(shard.range().from()))
                        .toList();
        outside =
                shard.members().stream()
                        .map(Member::node)
                        .filter(Predicate.not(rule::allows))
                        .distinct()
                        .toList();
    }

    /// Empty while the catalog lacks the partition's shard.
    static Optional<PartitionPlan> of(JobContext context, Directory directory, Bytes prefix) {
        return context.catalog()
                .shardAt(directory.table(), directory.layout().span(prefix).from())
                .map(shard -> new PartitionPlan(context, shard, directory.entry(prefix)));
    }

    /// How many splits and moves are still needed, including one that runs.
    int stepsLeft() {
        return missingEdges.size()
                + (outside.isEmpty() && moveForLeader().isPresent() ? 1 : outside.size());
    }

    /// Empty if none is needed, or none can start now.
    Optional<NewJob> nextJob() {
        if (stepsLeft() == 0 || !isFree() || obstacle().isPresent()) return Optional.empty();
        if (!missingEdges.isEmpty())
            return Optional.of(SplitJob.of(catalog, shard, missingEdges.getFirst(), true));
        return nextMove().map(move -> MoveJob.of(catalog, shard, move.from(), move.to(), true));
    }

    boolean isFree() {
        return Jobs.busyReason(catalog, shard.shard()).isEmpty()
                && !shard.configuration().isJoint();
    }

    /// What the partition waits for, other than a job that makes progress.
    Optional<String> obstacle() {
        Job running = Jobs.on(catalog, shard.shard()).orElse(null);
        if (running != null && running.state() == Job.State.PAUSED)
            return Optional.of("job " + running.id() + " is paused");
        if (running != null)
            return running.detail().isEmpty() ? Optional.empty() : Optional.of(textOf(running));
        if (!isFree() || stepsLeft() == 0) return Jobs.busyReason(catalog, shard.shard());
        return stoppedWithin(RETRY_AFTER)
                .filter(job -> job.shards().contains(shard.shard()))
                .map(PartitionPlan::textOf)
                .findFirst()
                .or(() -> missingEdges.isEmpty() ? obstacleOfMove() : Optional.empty());
    }

    private static String textOf(Job job) {
        return "job "
                + job.id()
                + (job.detail().isEmpty() ? " was cancelled" : ": " + job.detail());
    }

    private Optional<String> obstacleOfMove() {
        Move move = nextMove().orElse(null);
        if (move == null)
            return Optional.of(
                    "no other live node in "
                            + rule.placement().placesText()
                            + " can take a replica");
        return move.to().isNone()
                ? Optional.empty()
                : MoveJob.obstacle(catalog, shard, move.from(), move.to(), context::isAlive);
    }

    /// A silent node's replica goes first, so that the shard survives more during the other moves.
    private Optional<Move> nextMove() {
        if (outside.isEmpty()) return moveForLeader();
        NodeId from = Collections.min(outside, Comparator.comparing(context::isAlive));
        return NodeStates.hasVoter(shard, from)
                ? best(movesFrom(from))
                : Optional.of(new Move(from, NodeId.NONE, 0));
    }

    private Optional<Move> moveForLeader() {
        List<NodeId> voters = NodeStates.voters(shard);
        if (voters.stream().anyMatch(rule::prefersAsLeader)) return Optional.empty();
        long cost = rule.cost(voters);
        return best(
                voters.stream()
                        .flatMap(this::movesFrom)
                        .filter(move -> rule.prefersAsLeader(move.to()) && move.cost() < cost));
    }

    /// The cost leaves out the other replicas that must go: one that is about to leave a zone would
    /// keep the new one out of it.
    private Stream<Move> movesFrom(NodeId from) {
        List<NodeId> voters =
                NodeStates.voters(shard).stream()
                        .filter(node -> node.equals(from) || rule.allows(node))
                        .toList();
        return catalog.nodes().stream()
                .map(NodeEntry::id)
                .filter(to -> rule.allows(to) && context.isAlive(to))
                .filter(to ->
                        NodeStates.takesReplicas(catalog, to) && !NodeStates.hasVoter(shard, to))
                .map(to -> new Move(from, to, rule.costAfterMove(voters, from, to)));
    }

    private Optional<Move> best(Stream<Move> moves) {
        List<NodeId> failedTargets =
                stoppedWithin(AVOID_TARGET)
                        .filter(job -> job.kind().equals(MoveJob.KIND))
                        .map(MoveJob::to)
                        .toList();
        return moves.min(
                Comparator.comparing((Move move) -> failedTargets.contains(move.to()))
                        .thenComparingLong(Move::cost)
                        .thenComparing(move -> context.isAlive(move.from()))
                        .thenComparingInt(move -> catalog.shardsOn(move.to()).size()));
    }

    private Stream<Job> stoppedWithin(Duration time) {
        return Jobs.all(catalog).stream()
                .filter(job -> job.hasEnded() && job.state() != Job.State.DONE)
                .filter(job -> context.sinceUpdate(job).compareTo(time) < 0);
    }
}
