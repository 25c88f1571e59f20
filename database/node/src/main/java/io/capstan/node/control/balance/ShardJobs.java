package io.capstan.node.control.balance;

import io.capstan.core.catalog.Job;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.split.MergeJob;
import io.capstan.placement.balance.BalanceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the rows of running and recent jobs mean for a round. Unlike the [History], they are still
/// there for another leader of the system group.
///
/// | job | the balancer |
/// | --- | --- |
/// | running | counts the shard where it will be |
/// | done for a user | leaves the replica or the leader where it is |
/// | cancelled, or a failed merge | leaves the shard alone for the hold time |
/// | failed otherwise | leaves the shard and the job's target alone for `balance.delay` |
final class ShardJobs {
    /// For so long after a transfer, the nodes' reports may still name the former leader.
    private static final Duration REPORT_LAG = Duration.ofSeconds(4);

    private final JobContext context;
    private final BalanceOptions options;
    private final SortedMap<ShardId, List<Job>> byShard = new TreeMap<>();

    ShardJobs(JobContext context, BalanceOptions options, History history) {
        this.context = context;
        this.options = options;
        for (Job job : Jobs.all(context.catalog())) {
            if (job.hasEnded() && !endedWithin(job, options.holdTime())) continue;
            for (ShardId shard : job.shards())
                byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(job);
            if (job.state() == Job.State.FAILED) restTarget(job, history);
        }
    }

    private void restTarget(Job failed, History history) {
        long nowNanos = context.now().monotonicNanos();
        Duration left = options.delay().minus(context.sinceUpdate(failed));
        if (isMove(failed)) history.withoutNewReplicas.add(MoveJob.to(failed), nowNanos, left);
        if (isTransfer(failed)) history.withoutNewLeaders.add(LeaderJob.to(failed), nowNanos, left);
    }

    boolean keepsAlone(ShardId shard) {
        for (Job job : on(shard)) {
            if (!job.hasEnded() || job.state() == Job.State.CANCELLED) return true;
            if (job.state() == Job.State.FAILED
                    && (job.kind().equals(MergeJob.KIND) || endedWithin(job, options.delay())))
                return true;
        }
        return false;
    }

    /// The shard's voters after its running move.
    List<NodeId> futureHolders(ShardId shard, List<NodeId> voters) {
        for (Job job : on(shard)) {
            if (!isMove(job) || !isUnderWay(job) || MoveJob.to(job).isNone()) continue;
            if (!voters.contains(MoveJob.to(job)))
                return voters.stream()
                        .map(node -> node.equals(MoveJob.from(job)) ? MoveJob.to(job) : node)
                        .toList();
        }
        return voters;
    }

    /// The leader that a transfer is choosing, or has chosen a moment ago.
    Optional<NodeId> futureLeader(ShardId shard) {
        for (Job job : on(shard).reversed())
            if (isTransfer(job)
                    && (isUnderWay(job)
                            || (job.state() == Job.State.DONE && endedWithin(job, REPORT_LAG))))
                return Optional.of(LeaderJob.to(job));
        return Optional.empty();
    }

    boolean hasTransferred(ShardId shard, NodeId to) {
        return on(shard).stream().anyMatch(job -> isTransfer(job) && LeaderJob.to(job).equals(to));
    }

    /// Pins what users have chosen. Moving the replica of a chosen leader would undo that, too.
    void pinChoices(ShardId shard, ShardHistory history) {
        long nowNanos = context.now().monotonicNanos();
        for (Job job : on(shard)) {
            if (job.automatic() || job.state() != Job.State.DONE) continue;
            Duration left = options.holdTime().minus(context.sinceUpdate(job));
            if (isMove(job)) {
                history.pinnedReplicas.add(MoveJob.from(job), nowNanos, left);
                history.pinnedReplicas.add(MoveJob.to(job), nowNanos, left);
            } else if (isTransfer(job)) {
                history.pinnedReplicas.add(LeaderJob.to(job), nowNanos, left);
                history.pinnedLeaders.add(LeaderJob.to(job), nowNanos, left);
            }
        }
    }

    private List<Job> on(ShardId shard) {
        return byShard.getOrDefault(shard, List.of());
    }

    private boolean endedWithin(Job job, Duration time) {
        return context.sinceUpdate(job).compareTo(time) < 0;
    }

    private static boolean isUnderWay(Job job) {
        return !job.hasEnded() && !job.isUndoing();
    }

    private static boolean isMove(Job job) {
        return job.kind().equals(MoveJob.KIND);
    }

    private static boolean isTransfer(Job job) {
        return job.kind().equals(LeaderJob.KIND);
    }
}
