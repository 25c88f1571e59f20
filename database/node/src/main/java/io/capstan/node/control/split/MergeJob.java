package io.capstan.node.control.split;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.directory.Directory;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.BoundsIntent;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.ShardState;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NewJob;
import io.capstan.placement.PlacementRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Merges a shard with its right neighbour: writes the intent, freezes the right shard, and hands
/// its state to the left one, whose log gets it as one entry. So the two need not be on the same
/// nodes, and the left log alone decides whether the merge happens.
///
/// The job is undone in the opposite order.
/// 1. The left shard uses up the intent's epoch. If the merge came first, the job is done after
///    all.
/// 2. The system group confirms that the left row has a later epoch, and still the intent.
/// 3. The right shard ends its freeze, or uses up the epoch in which a late request could freeze
///    it.
/// 4. The intent is deleted.
///
/// Invariant: the right shard is thawed only once the left one can no longer take its rows.
public final class MergeJob implements JobKind {
    public static final String KIND = "merge";

    /// The right shard may be frozen meanwhile. After this time the job is undone.
    private static final Duration MAX_DURATION = Duration.ofSeconds(10);

    /// The job's step once the merge can no longer happen.
    private static final int THAWING = 1;

    public static NewJob of(
            Catalog catalog, ShardDescriptor left, ShardDescriptor right, boolean automatic) {
        return new NewJob(
                KIND,
                "merge shard " + right.shard() + " into " + Jobs.nameOf(catalog, left.shard()),
                List.of(left.shard(), right.shard()),
                Bytes.EMPTY,
                automatic);
    }

    /// Why these neighbours must stay apart; empty if they need not.
    public static Optional<String> obstacle(
            Catalog catalog, ShardDescriptor left, ShardDescriptor right) {
        return Directory.entryOf(catalog.rows(), left)
                .or(() -> Directory.entryOf(catalog.rows(), right))
                .map(entry ->
                        "partition '"
                                + entry.name()
                                + "' has an entry in the directory, and so keeps a shard of its own; capstan directory reset deletes the entry")
                .or(() -> misplacement(catalog, left));
    }

    /// A partition that has lost its entry may still be where the entry put it, and the merged
    /// shard would have its nodes.
    private static Optional<String> misplacement(Catalog catalog, ShardDescriptor left) {
        if (Directory.in(catalog.rows(), left.table()).isEmpty()) return Optional.empty();
        PlacementRule rule = PlacementRule.in(catalog.rows(), left.table());
        return left.members().stream().allMatch(member -> rule.allows(member.node()))
                ? Optional.empty()
                : Optional.of(
                        "shard "
                                + left.shard()
                                + " is still outside the table's placement; merge it once it has moved");
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        return step(job, context);
    }

    @Override
    public JobStep undo(Job job, JobContext context) {
        return step(job, context);
    }

    private static JobStep step(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        if (catalog.shardState(job.shards().getLast()) instanceof ShardState.Merged)
            return JobStep.save(job.finished());
        ShardDescriptor left = catalog.shard(job.shards().getFirst()).orElse(null);
        ShardDescriptor right = catalog.shard(job.shards().getLast()).orElse(null);
        if (left == null || right == null) return Steps.withoutShard(job, catalog);
        if (!(catalog.intent(left.shard()).orElse(null) instanceof BoundsIntent.Merge intent))
            return job.isUndoing()
                    ? JobStep.save(job.cancelled())
                    : begin(job, left, right, catalog);
        var attempt = new Attempt(job, context, intent, left, right);
        return job.isUndoing() ? attempt.undo() : attempt.next();
    }

    /// A paused job would leave the right shard frozen, so it cannot be stopped from here on.
    private static JobStep begin(
            Job job, ShardDescriptor left, ShardDescriptor right, Catalog catalog) {
        Bytes boundary = right.range().from();
        if (boundary.isEmpty() || !left.range().until().equals(boundary))
            return JobStep.save(job.failed("the shards are no neighbours any more"));
        // An entry that is written after this check finds both shards claimed, and its job waits.
        Optional<String> obstacle = obstacle(catalog, left, right);
        if (obstacle.isPresent()) return JobStep.save(job.failed(obstacle.get()));
        if (Math.max(BoundsVersion.of(left), BoundsVersion.of(right)) >= BoundsVersion.MAX)
            return JobStep.save(job.failed("the shards have changed their bounds too often"));
        var intent =
                new BoundsIntent.Merge(
                        left.table(),
                        left.shard(),
                        left.epoch(),
                        right.shard(),
                        boundary,
                        right.epoch());
        return new JobStep.Write(
                job.pastCancelling(),
                Steps.unchanged(catalog, left.shard()),
                List.of(new Mutation.Put(intent.key(), intent.encode())));
    }

    private record Attempt(
            Job job,
            JobContext context,
            BoundsIntent.Merge intent,
            ShardDescriptor left,
            ShardDescriptor right) {
        JobStep next() {
            Optional<String> obstacle = obstacle();
            if (obstacle.isPresent()) return JobStep.save(job.failing(obstacle.get()));
            return Steps.row(context, right.shard())
                    .map(this::merge)
                    .orElseGet(
                            () -> Steps.call(right, intent.rightEpoch(), new ShardChange.Freeze()));
        }

        private Optional<String> obstacle() {
            String failure = Steps.failure(context);
            if (Steps.isImpossible(context)) return Optional.of(failure);
            if (left.epoch() != intent.epoch())
                return Optional.of("shard " + left.shard() + " has changed meanwhile; try again");
            if (context.sinceUpdate(job).compareTo(MAX_DURATION) <= 0) return Optional.empty();
            return Optional.of(
                    failure.isEmpty() ? "the merge took too long; see capstan status" : failure);
        }

        private JobStep merge(Row frozen) {
            return Steps.call(
                    left,
                    intent.epoch(),
                    new ShardChange.Merge(
                            right.range().until(),
                            right.epoch(),
                            frozen.version(),
                            frozen.value()));
        }

        JobStep undo() {
            if (left.epoch() == intent.epoch())
                return Steps.call(left, intent.epoch(), new ShardChange.Cancel());
            if (job.step() != THAWING)
                return new JobStep.Write(
                        job.atStep(THAWING),
                        Steps.unchanged(context.catalog(), left.shard()),
                        List.of());
            // No other step has this answer, so it cannot be left over from an earlier one.
            boolean thawed =
                    Steps.result(context, right.shard()).orElse(null) instanceof Result.Written;
            return thawed
                    ? Steps.deleteIntent(job.cancelled(), context.catalog(), intent)
                    : Steps.call(right, intent.rightEpoch(), new ShardChange.Cancel());
        }
    }
}
