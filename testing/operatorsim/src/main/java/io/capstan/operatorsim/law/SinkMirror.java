package io.capstan.operatorsim.law;

import io.capstan.client.net.job.JobCall;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Trait;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.operatorsim.application.Application;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Refusal;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.sink.SimulatedTarget;
import io.capstan.sqlsim.sink.SinkMark;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A sink of the application's table, with a target that fails often. [Topic] has its laws, and one
/// more holds: the table is sent anew only after its history was broken (`feed`).
final class SinkMirror {
    private static final String NAME = "mirror";
    private static final double FAULT_CHANCE = 0.1;

    private final Cluster cluster;
    private final Application.Source source;
    private final SimulatedTarget target;
    private final SinkDefinition definition;

    SinkMirror(
            Cluster cluster,
            Application.Source source,
            Mirror mirror,
            Consumer<CoverageMark> marks) {
        this.cluster = cluster;
        this.source = source;
        Randomness random = cluster.random.stream("sink");
        target =
                new SimulatedTarget(
                        random.chance(0.7),
                        random,
                        this::report,
                        mark -> {
                            if (mark == SinkMark.SINK_TRUNCATED && !mirror.mayHaveLostHistory())
                                report("a sink begins anew although the history is whole");
                            cluster.threads.trace("sees " + mark);
                            marks.accept(mark);
                        });
        definition =
                new SinkDefinition(
                        "simulated",
                        source.database(),
                        new TreeMap<>(Map.of(source.table(), 0L)),
                        NAME,
                        true,
                        Duration.ofSeconds(random.pick(List.of(0, 3))),
                        SinkDefinition.DEFAULT_MAX_LAG,
                        true);
        cluster.runJobsOf(target);
    }

    private void report(String story) {
        cluster.threads.require(false, ViolationCollector.FEED, () -> story);
    }

    void setFaulty(boolean isFaulty) {
        target.setFaultChance(isFaulty ? FAULT_CHANCE : 0);
    }

    /// Creates the sink if the cluster lacks it. Empty if the table cannot have one.
    Optional<SortedMap<Integer, Long>> rows() {
        for (StandingJob job : cluster.call(process -> new StoredJobs(process.client()).all()))
            if (job.name().equals(NAME)) {
                if (!job.problem().isEmpty())
                    cluster.threads.trace("sees the sink wait: " + job.problem());
                if (job.problem().contains(ErrorCode.FEED_UNSUPPORTED.toString())
                        && hasLostItsOrder()) return Optional.empty();
                return Optional.of(
                        target.topicOf(job).numbers(source.keyColumn(), source.valueColumn()));
            }
        try {
            cluster.callJobs(
                    JobCall.Action.CREATE,
                    SinkDefinition.KIND,
                    NAME,
                    SinkDefinition.CODEC.encode(definition));
        } catch (Refusal _) {
            return Optional.empty();
        }
        return Optional.of(new TreeMap<>());
    }

    /// The operator may have copied the table to a leaderless protocol.
    private boolean hasLostItsOrder() {
        return cluster.catalog()
                .table(source.table())
                .filter(table -> !table.policy().has(Trait.ONE_ORDER))
                .isPresent();
    }
}
