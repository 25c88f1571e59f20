package io.capstan.node.control.balance;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobSource;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeWatch;
import io.capstan.node.control.split.MergeJob;
import io.capstan.node.control.split.SplitJob;
import io.capstan.node.statistics.StatisticsCollector;
import io.capstan.placement.balance.BalanceOptions;
import io.capstan.placement.balance.Plan;
import io.capstan.placement.balance.ShardView;
import io.capstan.placement.balance.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Proposes a job for each step that the planner wants, while this node leads the system group.
///
/// A round asks the nodes for their reports, shows the planner the cluster ([Round]), and proposes
/// as many steps as the [Throttle] allows. Rounds follow each other at once while there are steps
/// or the catalog changes. An idle cluster has six in each `balance.delay`, and writes nothing.
///
/// No mistake here can lose data: each job checks its own conditions.
public final class Balancer implements JobSource {
    private static final int IDLE_ROUNDS_PER_DELAY = 6;

    /// Reports that were asked for longer ago are asked for again before a round begins.
    private static final long FRESH_NANOS = 2_500_000_000L;

    /// A report for people waits so long for the nodes' answers.
    private static final long ANSWER_NANOS = 200_000_000L;

    /// How many steps of each kind a report shows.
    private static final Plan.Limits PREVIEW = new Plan.Limits(8, 8, 8);

    private final Catalog catalog;
    private final NodeId self;
    private final NodeWatch watch;
    private final StatisticsCollector statistics;
    private final long startNanos;
    private final History history = new History();
    private @Nullable Round round;
    private @Nullable BalanceReport latestReport;
    private long rounds;
    private long catalogChangesSeen = -1;
    private long plannedNanos;
    private boolean hadSteps;
    private long polledNanos;
    private long pollingSinceNanos;

    // The latest move, for balance.rate.
    private long movedBytes;
    private long movedNanos;

    public Balancer(
            Catalog catalog,
            NodeId self,
            NodeWatch watch,
            StatisticsCollector statistics,
            long nowNanos) {
        this.catalog = catalog;
        this.self = self;
        this.watch = watch;
        this.statistics = statistics;
        startNanos = nowNanos;
        polledNanos = nowNanos - 2 * FRESH_NANOS;
    }

    @Override
    public boolean isOn(Catalog current) {
        ClusterSettings settings = ClusterSettings.of(current.rows());
        return settings.balancing() || settings.splitting();
    }

    @Override
    public List<NewJob> propose(JobContext context) {
        long nowNanos = context.now().monotonicNanos();
        // A round is given up if this node has not led for a while since it began.
        if (nowNanos - plannedNanos > 2 * FRESH_NANOS) round = null;
        if (round == null && isDue(nowNanos)) {
            round = begin(context).orElse(null);
            if (round != null) catalogChangesSeen = catalog.changes();
        }
        Round current = round;
        if (current == null) return List.of();
        plannedNanos = nowNanos;
        if (!current.advance()) return List.of();
        round = null;
        Throttle throttle = new Throttle(context, current, isAheadOfRate(nowNanos));
        Plan plan = current.finish(throttle.limits(), ++rounds);
        latestReport = report(plan, throttle);
        hadSteps = !plan.steps().isEmpty();
        return plan.steps().stream().flatMap(step -> jobFor(step, nowNanos).stream()).toList();
    }

    private boolean isDue(long nowNanos) {
        return hadSteps
                || catalog.changes() != catalogChangesSeen
                || (movedBytes > 0 && !isAheadOfRate(nowNanos))
                || nowNanos - plannedNanos
                        >= settings().balanceDelay().toNanos() / IDLE_ROUNDS_PER_DELAY;
    }

    /// Empty until the nodes have had time to answer.
    private Optional<Round> begin(JobContext context) {
        long nowNanos = context.now().monotonicNanos();
        ClusterStatistics reports = statistics.poll(context.now());
        if (nowNanos - polledNanos > FRESH_NANOS) pollingSinceNanos = nowNanos;
        polledNanos = nowNanos;
        if (nowNanos - pollingSinceNanos < ANSWER_NANOS) return Optional.empty();
        if (!isAheadOfRate(nowNanos)) movedBytes = 0;
        ClusterSettings settings = settings();
        var options =
                new BalanceOptions(
                        settings.splitBytes(),
                        settings.splitLoad(),
                        settings.maxShardsPerNode(),
                        settings.balanceDelay());
        var nodes = new NodeViews(context, reports, options, node -> upFor(node, nowNanos));
        return Optional.of(new Round(context, reports, statistics.work(), options, history, nodes));
    }

    private Duration upFor(NodeId node, long nowNanos) {
        return node.equals(self) ? Duration.ofNanos(nowNanos - startNanos) : watch.aliveFor(node);
    }

    private boolean isAheadOfRate(long nowNanos) {
        long rate = settings().maxBytesPerSecond();
        return movedBytes > 0 && rate > 0 && (nowNanos - movedNanos) / 1e9 * rate < movedBytes;
    }

    /// Empty if the shard has changed since the round saw it.
    private Optional<NewJob> jobFor(Step step, long nowNanos) {
        ShardDescriptor shard = unchanged(step.shard()).orElse(null);
        if (shard == null) return Optional.empty();
        Optional<NewJob> job =
                switch (step) {
                    case Step.MoveReplica move -> {
                        movedBytes = step.shard().usage().bytes();
                        movedNanos = nowNanos;
                        yield Optional.of(MoveJob.of(catalog, shard, move.from(), move.to(), true));
                    }
                    case Step.TransferLeader transfer ->
                            Optional.of(LeaderJob.of(catalog, shard, transfer.to(), true));
                    case Step.Split split ->
                            Optional.of(SplitJob.of(catalog, shard, split.routingKey(), true));
                    case Step.Merge merge ->
                            unchanged(merge.right())
                                    .map(right -> MergeJob.of(catalog, shard, right, true));
                };
        return job.map(each -> each.because(step.reason()));
    }

    private Optional<ShardDescriptor> unchanged(ShardView view) {
        return catalog.shard(view.id())
                .filter(shard -> shard.range().equals(view.range()))
                .filter(shard -> view.holders().stream().allMatch(shard::holdsRowsOn));
    }

    /// What the balancer would do now; it means most on the leader of the system group. Empty while
    /// the nodes are being asked: ask again in a moment. A cluster that is too large for one turn
    /// gets the plan of its latest round, or one turn more of the next.
    public Optional<BalanceReport> explain(CurrentTime now) {
        boolean large = catalog.shards().size() > Round.SHARDS_PER_TURN;
        JobContext context = new JobContext(catalog, now, watch, Optional.empty(), 0);
        long nowNanos = now.monotonicNanos();
        if (large && isOn(catalog)) return Optional.ofNullable(latestReport);
        Round current = large && round != null ? round : begin(context).orElse(null);
        if (current == null) return Optional.empty();
        boolean complete = current.advance();
        round = complete ? null : current;
        if (!complete) return Optional.empty();
        Throttle throttle = new Throttle(context, current, isAheadOfRate(nowNanos));
        return Optional.of(report(current.finish(PREVIEW, rounds), throttle));
    }

    private BalanceReport report(Plan plan, Throttle throttle) {
        ClusterSettings settings = settings();
        return new BalanceReport(
                settings.balancing(),
                settings.splitting(),
                settings.maxMoves(),
                settings.maxBytesPerSecond(),
                plan,
                throttle.running(),
                throttle.waits());
    }

    private ClusterSettings settings() {
        return ClusterSettings.of(catalog.rows());
    }
}
