package io.capstan.sim.overload;

import static io.capstan.sim.overload.LoadedCluster.SECOND;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import java.util.ArrayList;
import java.util.List;

/// A metastable failure. A table gets 70 % of what it can serve, from an application that tries
/// each job three times. Then the nodes are five times slower for a few seconds.
///
/// Without protection, requests time out and are tried again, which triples the load. The table now
/// works only on requests whose senders will have given up, so the load stays tripled after the
/// nodes have recovered.
///
/// Bronson et al., "Metastable Failures in Distributed Systems" (2021).
public final class RetryStorm {
    public static final int CAPACITY = 125;
    public static final int JOBS_PER_SECOND = CAPACITY * 7 / 10;

    private static final int SLOW_FROM_SECOND = 2;
    private static final int SLOW_UNTIL_SECOND = 5;

    private static final int ATTEMPTS = 3;
    private static final int SLOWDOWN = 5;
    private static final long SERVICE_NANOS = SECOND / CAPACITY;

    /// The application's requests in one second.
    public record Second(long sent, long succeeded) {}

    private RetryStorm() {}

    /// Without protection, the nodes have `overload=off`, and the clients no retry budget.
    public static List<Second> play(long seed, boolean isProtected, int seconds) {
        List<Second> timeline = new ArrayList<>();
        String protocol = TablePolicy.DEFAULT.replication();
        Simulation.run(
                        SimulationPlan.generate(seed, protocol, 1, List.of(), false)
                                .withOverrides(
                                        CampaignOverrides.NONE.withWorkload(
                                                new Plan(isProtected, seconds, timeline))))
                .violation()
                .ifPresent(violation -> {
                    throw new IllegalStateException(violation.toString());
                });
        return timeline;
    }

    /// The first second is 0.
    public static boolean isSlow(int second) {
        return second >= SLOW_FROM_SECOND && second < SLOW_UNTIL_SECOND;
    }

    /// Whether nearly all jobs succeed in the last three seconds.
    public static boolean hasEnded(List<Second> timeline) {
        List<Second> last = timeline.subList(timeline.size() - 3, timeline.size());
        return last.stream().mapToLong(Second::succeeded).sum()
                >= 0.95 * last.stream().mapToLong(Second::sent).sum();
    }

    private record Plan(boolean isProtected, int seconds, List<Second> timeline)
            implements ExternalWorkload {
        @Override
        public List<TableSpec> tables(SimulationConfig drawn) {
            return List.of(new TableSpec("orders", 1, 3));
        }

        @Override
        public SimulationConfig adjust(SimulationConfig drawn) {
            return new OverloadPlan().adjust(drawn);
        }

        @Override
        public ClientLoad newLoad(Run run) {
            return new Load(this, new LoadedCluster(run.world()));
        }
    }

    /// The storm takes place while the run waits for the clients to be ready, or it would be cut
    /// short with the faults.
    private static final class Load implements ClientLoad {
        private final Plan plan;
        private final LoadedCluster cluster;

        Load(Plan plan, LoadedCluster cluster) {
            this.plan = plan;
            this.cluster = cluster;
        }

        @Override
        public void addTable(TableSpec table, TableId id, Guarantees promised) {
            if (!plan.isProtected) cluster.floodingClients().forEach(SimClient::retryWithoutLimits);
            Flood flood = new Flood(cluster, id, ATTEMPTS, (_, _) -> {});
            cluster.set(
                    "balancing=off,overload=" + (plan.isProtected ? "on" : "off"),
                    () -> cluster.after(3 * SECOND, () -> begin(flood)));
        }

        private void begin(Flood flood) {
            flood.setRate(JOBS_PER_SECOND);
            playSecond(flood);
        }

        private void playSecond(Flood flood) {
            if (isReady()) {
                flood.setRate(0);
                cluster.setServiceTime(0);
                return;
            }
            cluster.setServiceTime(
                    isSlow(plan.timeline.size()) ? SLOWDOWN * SERVICE_NANOS : SERVICE_NANOS);
            long sent = flood.sent();
            long succeeded = flood.succeeded();
            cluster.after(
                    SECOND,
                    () -> {
                        plan.timeline.add(
                                new Second(flood.sent() - sent, flood.succeeded() - succeeded));
                        playSecond(flood);
                    });
        }

        @Override
        public boolean isReady() {
            return plan.timeline.size() == plan.seconds;
        }

        @Override
        public void start(long forNanos) {}

        @Override
        public void burst() {}

        @Override
        public void rereadHotKeys() {}

        @Override
        public void stop() {}

        @Override
        public boolean isDone() {
            return true;
        }

        @Override
        public void readAllKeys(Runnable done) {
            done.run();
        }
    }
}
