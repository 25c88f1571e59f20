package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.AdminOperation.ChangeMembers;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.placement.PlacementRule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Moves one replica to another node ([ReplicaMove]). A learner or spare that needs no successor
/// moves to [NodeId#NONE].
///
/// | step | who | what |
/// | --- | --- | --- |
/// | 0 | the target | accepts the move ([#atTarget]); only it knows whether its disk has room |
/// | 1 | the runner | asks the shard for the change until the catalog shows it |
///
/// Invariant: the old replica leaves only when the new one has caught up. So the job can fail or be
/// cancelled at any time before that, by removing the new one.
public final class MoveJob implements JobKind {
    public static final String KIND = "move";

    /// If the target has not accepted the move after this time, the job fails.
    private static final Duration ACCEPT_WITHIN = Duration.ofSeconds(30);

    /// For a removal, a new replica that has not caught up by then is replaced by another.
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(80);

    /// How long the runner waits for the answer to a step.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private static final int OFFERED = 0;
    private static final int ACCEPTED = 1;

    public static NewJob of(
            Catalog catalog, ShardDescriptor shard, NodeId from, NodeId to, boolean automatic) {
        String name = Jobs.nameOf(catalog, shard.shard());
        return new NewJob(
                KIND,
                to.isNone()
                        ? "remove " + name + " from " + catalog.nameOf(from)
                        : "move "
                                + name
                                + " from "
                                + catalog.nameOf(from)
                                + " to "
                                + catalog.nameOf(to),
                List.of(shard.shard()),
                Bytes.ofLong(from.value()).concat(Bytes.ofLong(to.value())),
                automatic);
    }

    public static NodeId from(Job job) {
        return new NodeId(job.data().longAt(0));
    }

    public static NodeId to(Job job) {
        return new NodeId(job.data().longAt(Long.BYTES));
    }

    /// The unfinished moves to this node.
    public static List<Job> towards(Catalog catalog, NodeId node) {
        return Jobs.unfinished(catalog).stream()
                .filter(job -> job.kind().equals(KIND) && to(job).equals(node))
                .toList();
    }

    /// What the target stores about a move to it; empty for nothing.
    public static Optional<Job> atTarget(
            Catalog catalog, Job job, TargetDisk disk, NodeWatch nodes) {
        boolean fillsWhilePaused = job.state() == Job.State.PAUSED && job.step() != OFFERED;
        if (job.state() != Job.State.RUNNING && !fillsWhilePaused) return Optional.empty();
        if (disk.isFull()) return Optional.of(withoutRoom(catalog, job, "is full"));
        if (job.step() != OFFERED) return withNewNote(catalog, job, nodes);
        OptionalLong needed = disk.neededBytes(job);
        if (needed.isEmpty()) return Optional.empty();
        long free = disk.freeBytes();
        if (needed.getAsLong() <= free) return Optional.of(job.atStep(ACCEPTED));
        String lack =
                "has "
                        + mebibytes(free)
                        + " free, and the shard has about "
                        + mebibytes(needed.getAsLong());
        return Optional.of(withoutRoom(catalog, job, lack));
    }

    private static Optional<Job> withNewNote(Catalog catalog, Job job, NodeWatch nodes) {
        ShardDescriptor shard = catalog.shard(job.shards().getFirst()).orElse(null);
        if (shard == null || !targetWritesNote(catalog, job, shard)) return Optional.empty();
        String reason =
                ", which "
                        + catalog.nameOf(to(job))
                        + " cannot reach; repair the network between them, or cancel the job";
        String note =
                HandOver.awaitedNodes(catalog, shard, from(job), nodes::isDead)
                        .map(names -> "waiting for " + names + reason)
                        .orElse("");
        return Optional.of(job.withDetail(note)).filter(next -> !next.equals(job));
    }

    /// A leaderless replica fetches the rows itself, so only its node knows whom it cannot reach. A
    /// runner of release 0.4 erases the note, and the target then writes it again.
    private static boolean targetWritesNote(Catalog catalog, Job job, ShardDescriptor shard) {
        return job.state() == Job.State.RUNNING
                && catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS)
                && ReplicaMove.isWaitingForSuccessor(shard, from(job));
    }

    private static Job withoutRoom(Catalog catalog, Job job, String lack) {
        return job.failing(
                "the disk of node "
                        + catalog.nameOf(to(job))
                        + " "
                        + lack
                        + "; free space there, or choose another node");
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }

    /// Why the replica cannot go to this node; empty if it can.
    public static Optional<String> obstacle(
            Catalog catalog,
            ShardDescriptor shard,
            NodeId from,
            NodeId to,
            Predicate<NodeId> answers) {
        String target = "node " + catalog.nameOf(to);
        if (!NodeStates.takesReplicas(catalog, to))
            return Optional.of(
                    target + " takes no replicas, because it is drained or being removed");
        Placement placement = Directory.placementOf(catalog.rows(), shard);
        if (placement.limitsReplicas() && !placement.allows(to, Localities.in(catalog.rows())))
            return Optional.of(
                    target
                            + " is outside "
                            + Directory.ownerOfPlacement(catalog.rows(), shard)
                            + "'s placement, "
                            + placement.placesText()
                            + "; choose another node");
        if (!NodeStates.hasVoter(shard, to)
                && !new PlacementRule(Localities.in(catalog.rows()), placement)
                        .allowsMove(NodeStates.voters(shard), from, to))
            return Optional.of(
                    "the region of "
                            + target
                            + " has the replicas that the table declares "
                            + placement.placesText()
                            + "; choose another node");
        if (!answers.test(to))
            return Optional.of(target + " is not alive; start it, or choose another node");
        if (NodeStates.hasVoter(shard, to) && !shard.configuration().isJoint())
            return Optional.of(target + " already holds " + Jobs.nameOf(catalog, shard.shard()));
        return HandOver.obstacle(catalog, shard, from, answers)
                .map(why -> why.text() + "; start the nodes that are down");
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        ShardDescriptor shard = catalog.shard(job.shards().getFirst()).orElse(null);
        if (shard == null) return JobStep.save(job.failed("the table was dropped"));
        if (hasMoved(job, shard)) return JobStep.save(job.finished());
        Optional<String> failure = failure(job, shard, context);
        if (failure.isPresent()) return JobStep.save(job.failing(failure.get()));
        if (job.step() == OFFERED && !to(job).isNone()) return new JobStep.Wait("");
        if (targetWritesNote(catalog, job, shard)) return new JobStep.Wait(job.note());
        boolean hopeless = servesRemoval(job, catalog) && hasStalled(job, context);
        return change(shard, from(job), to(job), hopeless, catalog)
                .<JobStep>map(change -> new JobStep.Call(shard, change))
                .orElseGet(() -> new JobStep.Wait(""));
    }

    /// Calls also time out while a large replica is being filled. So each attempt gets about as
    /// long as all earlier ones together, and one of them is long enough.
    private static boolean hasStalled(Job job, JobContext context) {
        long ageMillis = context.now().hybrid().millis() - job.started().millis();
        long attemptMillis = context.failures() * CALL_TIMEOUT.toMillis();
        return attemptMillis >= Math.max(FIRST_ATTEMPT.toMillis(), ageMillis / 2);
    }

    private static boolean servesRemoval(Job job, Catalog catalog) {
        return job.automatic() && NodeStates.isLeaving(catalog, from(job));
    }

    private static boolean hasMoved(Job job, ShardDescriptor shard) {
        return shard.replicaOn(from(job)).isEmpty()
                && (to(job).isNone() || NodeStates.hasVoter(shard, to(job)));
    }

    private static Optional<String> failure(Job job, ShardDescriptor shard, JobContext context) {
        Catalog catalog = context.catalog();
        // A removal must not wait for this job, which may be waiting for the same dead node.
        Optional<NodeId> leaving = NodeStates.leavingMember(catalog, shard);
        if (leaving.isPresent() && !servesRemoval(job, catalog))
            return Optional.of("node " + catalog.nameOf(leaving.get()) + " is being removed");
        boolean needsSuccessor = NodeStates.hasVoter(shard, from(job));
        if (shard.replicaOn(from(job)).isEmpty() || (to(job).isNone() && needsSuccessor))
            return Optional.of("somebody else has changed the members of the shard");
        if (!needsSuccessor) return Optional.empty();
        return obstacle(catalog, shard, from(job), to(job), node -> !context.isDead(node))
                .or(() ->
                        job.step() == OFFERED
                                        && context.sinceUpdate(job).compareTo(ACCEPT_WITHIN) > 0
                                ? Optional.of(
                                        "node "
                                                + catalog.nameOf(to(job))
                                                + " did not accept the replica in time; capstan status shows what it lacks")
                                : Optional.empty());
    }

    /// Empty while a change finishes by itself. `hopeless`: gives up the learner on `to` first.
    public static Optional<ChangeMembers> change(
            ShardDescriptor shard, NodeId from, NodeId to, boolean hopeless, Catalog catalog) {
        if (!catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS))
            return ReplicaMove.removeLearner(shard, to)
                    .filter(_ -> hopeless)
                    .or(() -> ReplicaMove.of(shard, from, to));
        boolean waits = shard.configuration().isJoint() && NodeStates.hasVoter(shard, from);
        return waits ? Optional.empty() : ReplicaMove.ofLeaderless(shard, from, to, false);
    }

    @Override
    public JobStep undo(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        ShardDescriptor shard = catalog.shard(job.shards().getFirst()).orElse(null);
        if (shard != null && hasMoved(job, shard))
            return JobStep.save(
                    job.finished().withDetail("the replica had moved before the job could stop"));
        if (shard == null || job.step() == OFFERED) return JobStep.save(job.cancelled());
        if (!catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS) && shard.configuration().isJoint())
            return new JobStep.Wait("");
        Optional<ChangeMembers> back =
                catalog.lacks(shard, Trait.LEADER_CHANGES_MEMBERS)
                        ? ReplicaMove.backOfLeaderless(shard, from(job), to(job))
                        : ReplicaMove.removeLearner(shard, to(job))
                                .or(() -> confirmation(shard, context));
        return back.<JobStep>map(change -> new JobStep.Call(shard, change))
                .orElseGet(() -> JobStep.save(job.cancelled()));
    }

    /// The log may have a learner that the catalog does not show yet. A request that changes
    /// nothing succeeds only if the shard is at the catalog's epoch, and no change is in progress.
    private static Optional<ChangeMembers> confirmation(ShardDescriptor shard, JobContext context) {
        if (context.lastOutcome().filter(Outcome.Done.class::isInstance).isPresent())
            return Optional.empty();
        ReplicaId voter = shard.configuration().voters().first();
        Member member = new Member(voter, shard.nodeOf(voter).orElseThrow());
        return Optional.of(
                new ChangeMembers(shard.epoch(), List.of(new MemberChange.AddVoter(member))));
    }
}
