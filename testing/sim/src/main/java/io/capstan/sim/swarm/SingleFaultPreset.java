package io.capstan.sim.swarm;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Configurations that repeat one fault aimed at a role, with few others. They have a small cluster
/// with one shard (and spare nodes if members change), few keys, and readers that follow every
/// write. A bug that needs several events within milliseconds thus gets dozens of chances in one
/// run, instead of one in many runs.
final class SingleFaultPreset {
    /// The share of runs with a preset.
    private static final double SHARE = 0.5;

    /// The divisor that makes tiny append limits smaller still, for faults that need it.
    static final int TINY_APPENDS_DIVISOR = 8;

    /// The chance that each other kind of fault also occurs.
    private static final double OTHER_FAULT_SHARE = 0.08;

    private SingleFaultPreset() {}

    /// One of the allowed faults that are aimed at a role, or none.
    static Optional<FaultKind> chooseFault(Randomness draw, List<FaultKind> allowed) {
        List<FaultKind> presetFaults =
                allowed.stream().filter(kind -> kind.group() == FaultKind.Group.AIMED).toList();
        boolean drawn = draw.chance(SHARE);
        return drawn && !presetFaults.isEmpty()
                ? Optional.of(draw.pick(presetFaults))
                : Optional.empty();
    }

    /// If members change there are spare nodes. There mostly are some if a node is isolated for
    /// long, so that others can replace it.
    static int nodes(Randomness draw, FaultKind presetFault) {
        if (needsSpareNodes(presetFault)) return (int) draw.between(5, SimulationConfig.MAX_NODES);
        boolean mostly = draw.chance(0.75);
        return mostly == (presetFault == FaultKind.LONG_ISOLATION) ? 5 : 3;
    }

    static List<TableSpec> tables(FaultKind presetFault, int nodes) {
        boolean beside = needsSpareNodes(presetFault) || presetFault == FaultKind.LONG_ISOLATION;
        return List.of(new TableSpec("t1", 1, beside ? 3 : nodes));
    }

    /// Whether the leader should be cut off between two appends that bring a follower up to date.
    /// For other faults, tiny appends would only slow down a new leader, so that events no longer
    /// coincide.
    static boolean needsTinyAppends(FaultKind presetFault) {
        return presetFault == FaultKind.OLD_LEADER_RETURNS;
    }

    private static boolean needsSpareNodes(FaultKind presetFault) {
        return presetFault == FaultKind.ISOLATE_LEADER_AND_LEARNERS
                || presetFault == FaultKind.PARTITION_JOINT_CONFIG;
    }

    static WorkloadOptions workload(Randomness draw, WorkloadOptions usual, int nodes) {
        return new WorkloadOptions(
                usual.operations(),
                (int) draw.between(4, 8),
                nodes * (int) draw.between(1, 2),
                (int) draw.between(1, 3),
                1,
                0.2 + 0.3 * draw.nextDouble(),
                usual.cas(),
                usual.deletes(),
                usual.weakReads(),
                usual.migrating(),
                usual.valueBytes(),
                (int) draw.between(1, 3),
                draw.between(500, 1_500),
                draw.between(2_000, 5_000),
                usual.level());
    }

    static List<FaultKind> faultKinds(
            Randomness draw, FaultKind presetFault, List<FaultKind> allowed) {
        List<FaultKind> kinds = new ArrayList<>(List.of(presetFault));
        for (FaultKind kind : allowed) {
            boolean drawn = draw.chance(OTHER_FAULT_SHARE);
            if (drawn && kind != presetFault) kinds.add(kind);
        }
        return kinds;
    }
}
