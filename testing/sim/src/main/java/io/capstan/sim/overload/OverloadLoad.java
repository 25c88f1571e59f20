package io.capstan.sim.overload;

import static io.capstan.sim.overload.LoadedCluster.MILLI;
import static io.capstan.sim.overload.LoadedCluster.SECOND;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.overload.OverloadPlan.Mark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Floods a table twice with three times what it can serve: during the run's faults, in some runs
/// with a rate limit, and again after them.
///
/// Laws
/// 1. No put that was refused takes effect, and every acknowledged one does.
/// 2. Overload alone causes no election.
/// 3. From the third second of the second flood on, the table serves a good part of what it can.
///    Two seconds after the flood, every put succeeds again.
/// 4. The [Bystanders] go on.
final class OverloadLoad implements ClientLoad {
    private static final double FLOOD = 3;
    private static final double CALM = 0.3;

    /// Of the capacity. The flooded table gives up half for the bystanders, who take a part too.
    private static final double LEAST_GOODPUT = 0.3;

    private static final int MEASURED_SECONDS = 3;

    private final ExternalWorkload.Run run;
    private final LoadedCluster cluster;
    private final long serviceNanos;
    private final WrittenKeys written = new WrittenKeys();
    private TableId flooded = TableId.SYSTEM;
    private TableId quiet = TableId.SYSTEM;

    private @Nullable Flood flood;
    private @Nullable Bystanders bystanders;
    private boolean isConfiguring;
    private boolean isReady;
    private boolean stopped;
    private boolean mustSucceed;

    OverloadLoad(ExternalWorkload.Run run) {
        this.run = run;
        cluster = new LoadedCluster(run.world());
        serviceNanos = cluster.random.between(5 * MILLI, 8 * MILLI);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (table.name().equals("quiet")) quiet = id;
        else flooded = id;

        if (isConfiguring) configure();
        isConfiguring = true;
    }

    /// The balancer's moves of leaders would look like elections.
    private void configure() {
        flood = new Flood(cluster, flooded, 1, this::putEnded);
        bystanders = new Bystanders(cluster, run, flooded, quiet);
        String limit = cluster.random.chance(0.3) ? ",limit/flooded/=30" : "";
        cluster.set("balancing=off,splitting=off" + limit, () -> isReady = true);
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    private Flood flood() {
        return Objects.requireNonNull(flood);
    }

    private Bystanders bystanders() {
        return Objects.requireNonNull(bystanders);
    }

    private double capacity() {
        return (double) SECOND / serviceNanos;
    }

    private void setLoad(double ofCapacity) {
        flood().setRate(stopped ? 0 : ofCapacity * capacity());
    }

    @Override
    public void start(long forNanos) {
        cluster.setServiceTime(serviceNanos);
        bystanders().start(false);
        long begin = cluster.random.below(forNanos - 4 * SECOND);
        cluster.after(begin, () -> setLoad(FLOOD));
        cluster.after(begin + 3 * SECOND, () -> setLoad(0));
        cluster.after(forNanos, bystanders()::stop);
    }

    private void putEnded(Bytes key, NodeOutcome outcome) {
        written.add(key, outcome);
        if (outcome instanceof Refusal refused) {
            if (refused.code() == ErrorCode.OVERLOADED) run.marks().accept(Mark.WRITE_SHED);
            if (refused.code() == ErrorCode.RATE_LIMITED)
                run.marks().accept(Mark.RATE_LIMIT_REACHED);
        }
        if (mustSucceed && !(outcome instanceof Outcome.Done))
            report("two seconds after the flood, a put still failed: " + outcome);
    }

    @Override
    public void burst() {}

    @Override
    public void rereadHotKeys() {}

    @Override
    public void stop() {
        stopped = true;
        setLoad(0);
        bystanders().stop();
    }

    @Override
    public boolean isDone() {
        return flood().isIdle() && bystanders().isIdle();
    }

    /// First gives the cluster time to hear of all nodes, and to choose its leaders.
    @Override
    public void readAllKeys(Runnable done) {
        stopped = false;
        cluster.set("limit/flooded/=0", () -> cluster.after(5 * SECOND, () -> floodAgain(done)));
    }

    private void floodAgain(Runnable done) {
        setLoad(CALM);
        bystanders().start(true);
        cluster.after(SECOND, () -> measureFlood(terms(), done));
    }

    private void measureFlood(long termsBefore, Runnable done) {
        setLoad(FLOOD);
        cluster.after(
                2 * SECOND,
                () -> {
                    long before = flood().succeeded();
                    cluster.after(
                            MEASURED_SECONDS * SECOND,
                            () -> endFlood(flood().succeeded() - before, termsBefore, done));
                });
    }

    private void endFlood(long succeeded, long termsBefore, Runnable done) {
        setLoad(CALM);
        if (terms() != termsBefore) report("a flood without faults caused an election");
        long possible = (long) (MEASURED_SECONDS * capacity());
        if (succeeded < LEAST_GOODPUT * possible)
            report(
                    "only "
                            + succeeded
                            + " puts succeeded in a flood, of "
                            + possible
                            + " possible");
        cluster.after(2 * SECOND, () -> mustSucceed = true);
        cluster.after(
                3 * SECOND,
                () -> {
                    stop();
                    when(
                            this::isDone,
                            () ->
                                    written.check(
                                            cluster, flooded, Bytes.EMPTY, run.violations(), done));
                });
    }

    private long terms() {
        return cluster.term(flooded) + cluster.term(quiet);
    }

    private void when(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) then.run();
        else cluster.after(100 * MILLI, () -> when(condition, then));
    }

    private void report(String story) {
        run.violations().report(ViolationCollector.OVERLOAD, story);
    }
}
