package io.capstan.node.control.balance;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.policy.PolicyChange;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.DrainJob;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.split.MergeJob;
import io.capstan.node.control.split.SplitJob;
import io.capstan.placement.balance.NodeView;
import io.capstan.placement.balance.Plan;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides how many steps of each kind may start now, and says why if none may.
final class Throttle {
    /// The most transfers of leadership at once; each holds up its shard's writes for a moment.
    static final int MAX_TRANSFERS = 4;

    /// The most splits and merges at once.
    static final int MAX_SPLITS = 4;

    private final JobContext context;
    private final ClusterSettings settings;
    private final Round round;
    private final boolean aheadOfRate;
    private final List<Job> jobs;

    /// `aheadOfRate`: the latest moves have used up what `balance.rate` allows until now.
    Throttle(JobContext context, Round round, boolean aheadOfRate) {
        this.context = context;
        settings = ClusterSettings.of(context.catalog().rows());
        this.round = round;
        this.aheadOfRate = aheadOfRate;
        jobs = Jobs.unfinished(context.catalog());
    }

    Plan.Limits limits() {
        int moves = settings.maxMoves() - active(MoveJob.KIND).size();
        if (settings.maxBytesPerSecond() > 0) moves = Math.min(moves, 1);
        int transfers = MAX_TRANSFERS - active(LeaderJob.KIND).size();
        int splits = MAX_SPLITS - active(SplitJob.KIND, MergeJob.KIND).size();
        return new Plan.Limits(
                whyNoMoves().isEmpty() ? moves : 0,
                settings.balancing() ? Math.max(0, transfers) : 0,
                settings.splitting() ? Math.max(0, splits) : 0);
    }

    List<String> waits() {
        Optional<String> splits =
                settings.splitting()
                        ? Optional.empty()
                        : Optional.of(
                                "no shard splits or merges by itself; to change that, run: capstan"
                                        + " cluster set splitting=on");
        return Stream.of(whyNoMoves(), starting(), splits).flatMap(Optional::stream).toList();
    }

    private Optional<String> starting() {
        List<String> names =
                round.nodes.all().stream()
                        .filter(node -> node.state() == NodeView.State.STARTING)
                        .map(NodeView::name)
                        .sorted()
                        .toList();
        if (names.isEmpty()) return Optional.empty();
        return Optional.of(
                String.format(
                        Locale.ROOT,
                        "nothing moves to or from %s before balance.delay (%s) has passed",
                        String.join(", ", names),
                        Durations.format(settings.balanceDelay())));
    }

    List<Job> running() {
        List<String> kinds = List.of(MoveJob.KIND, LeaderJob.KIND, SplitJob.KIND, MergeJob.KIND);
        return jobs.stream().filter(job -> kinds.contains(job.kind())).toList();
    }

    private Optional<String> whyNoMoves() {
        if (!settings.balancing())
            return Optional.of("balancing is paused; to continue, run: capstan balance resume");
        return changeOfShares()
                .or(this::throttled)
                .map(why -> "no further replica moves while " + why);
    }

    /// Replicas that move now might have to move again when these are done.
    private Optional<String> changeOfShares() {
        Catalog catalog = context.catalog();
        for (JobEntry removal : catalog.jobs())
            if (removal.isRunning())
                return Optional.of(
                        "node " + catalog.nameOf(removal.work().node()) + " is being removed");
        if (catalog.runningPolicyChanges().stream().anyMatch(PolicyChange::isResizing))
            return Optional.of("a table changes its number of replicas");
        // One that is stuck, perhaps for a decision, must not stop the balancer for good.
        for (Job job : active(DrainJob.KIND, HealJob.KIND))
            if (context.sinceUpdate(job).compareTo(settings.balanceDelay()) < 0
                    || active(MoveJob.KIND).stream()
                            .anyMatch(move -> !round.nodes.isReady(MoveJob.from(move))))
                return Optional.of("job " + job.id() + " empties a node");
        return round.lacksFigures()
                ? Optional.of("the sizes of some shards are unknown")
                : Optional.empty();
    }

    private Optional<String> throttled() {
        if (active(MoveJob.KIND).size() >= settings.maxMoves())
            return Optional.of(
                    "as many are moving as balance.max_moves allows (" + settings.maxMoves() + ")");
        if (!aheadOfRate) return Optional.empty();
        return Optional.of(
                "the latest move uses up balance.rate ("
                        + ByteSizes.print(settings.maxBytesPerSecond())
                        + " per second)");
    }

    private List<Job> active(String... kinds) {
        return jobs.stream()
                .filter(job -> List.of(kinds).contains(job.kind()))
                .filter(job -> job.state() != Job.State.PAUSED)
                .toList();
    }
}
