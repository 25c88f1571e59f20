package io.capstan.operatorsim;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Machines;
import io.capstan.operatorsim.operation.Subject;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.overload.OverloadPlan;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.HealingPlan;
import io.capstan.sim.simulation.NodesPlan;
import io.capstan.sim.simulation.Operator;
import io.capstan.sim.simulation.RegionsPlan;
import io.capstan.sim.swarm.SimulatedProtocol;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sqlsim.SqlPlan;
import io.capstan.storage.log.LogOptions;
import java.util.List;

/// Adds the operator to a run. Each seed gives it one of these kinds of table.
///
/// @param isTour whether it takes every action, and one at a time
/// @param losesDiskEarly whether some seeds lose a disk beside the workload, and not only after it
public record OperatorPlan(List<Kind> kinds, boolean isTour, boolean losesDiskEarly)
        implements Operator.Plan {
    private static final int NODES = 5;

    /// A seed divides the limits on the work of a log entry by one of these, so that a few rows
    /// reach them.
    private static final List<Integer> LIMIT_DIVISORS = List.of(1, 64, 1_024, 1_024);

    /// Most actions need all nodes alive for a moment.
    private static final long FAULT_GAP_MILLIS = 1_500;

    /// The operator itself decides which disks are lost or full, and where replicas are.
    private static final List<FaultKind> NODE_FAULTS =
            List.of(
                    FaultKind.PAUSE,
                    FaultKind.CRASH,
                    FaultKind.POWER_LOSS,
                    FaultKind.TORN_WRITE,
                    FaultKind.SLOW_DISK,
                    FaultKind.STALLED_DISK,
                    FaultKind.STALLED_STORE,
                    FaultKind.ISOLATE_LEADER);

    /// With the kinds of table that belong to this workload. Throws [IllegalArgumentException] if
    /// it cannot have an operator.
    public static OperatorPlan beside(String protocol, String workload) {
        if (List.of(NodesPlan.NAME, HealingPlan.NAME, RegionsPlan.NAME, OverloadPlan.NAME)
                .contains(workload))
            throw new IllegalArgumentException(
                    "--workload " + workload + " arranges its nodes itself; leave out --operator");
        List<Kind> kinds =
                Kind.ALL.stream()
                        .filter(kind ->
                                !kind.workload().isEmpty() && workload.startsWith(kind.workload()))
                        .toList();
        if (kinds.isEmpty())
            kinds =
                    Kind.ALL.stream()
                            .filter(kind ->
                                    kind.workload().isEmpty() && kind.protocol().equals(protocol))
                            .toList();
        return new OperatorPlan(kinds, false, workload.equals(SqlPlan.CONSTRAINTS_NAME));
    }

    @Override
    public SimulationConfig adjust(SimulationConfig drawn) {
        SimulatedProtocol protocol = SimulatedProtocol.named(drawn.protocol());
        LogOptions log = drawn.log();
        return new SimulationConfig(
                drawn.seed(),
                drawn.protocol(),
                NODES,
                List.of(
                        protocol.table(
                                kindOf(drawn).protocol().equals(drawn.protocol())
                                        ? kindOf(drawn).policy()
                                        : "")),
                drawn.workload(),
                drawn.linkProfile(),
                drawn.replication(),
                drawn.flushAfterBytes(),
                new LogOptions(
                        log.segmentBytes(),
                        log.maxSegments(),
                        log.reserveBytes(),
                        log.cacheBytes(),
                        log.moveBytes(),
                        log.maxUnflushedStoreBytes(),
                        Machines.KEEP_FREE_BYTES),
                drawn.faultKinds().stream().filter(this::tolerates).toList(),
                FAULT_GAP_MILLIS,
                4 * FAULT_GAP_MILLIS,
                drawn.faultPeriodMillis(),
                drawn.maxDriftPpm(),
                drawn.clockErrorMillis());
    }

    @Override
    public boolean tolerates(FaultKind kind) {
        return kind.group() == FaultKind.Group.NETWORK
                || kind.group() == FaultKind.Group.CLOCK
                || NODE_FAULTS.contains(kind);
    }

    private Kind kindOf(SimulationConfig config) {
        return kinds.get(Math.floorMod(config.seed(), kinds.size()));
    }

    @Override
    public Operator newOperator(ExternalWorkload.Run run, Runnable forgetReplicas) {
        int divisor = new Randomness(run.config().seed()).stream("limits").pick(LIMIT_DIVISORS);
        run.world()
                .runShardProgramsWith(
                        run.world().shardPrograms().limitedTo(new WorkLimits(divisor)));
        return new SimulatedOperator(
                new Subject(run, kindOf(run.config()), isTour), losesDiskEarly, forgetReplicas);
    }
}
