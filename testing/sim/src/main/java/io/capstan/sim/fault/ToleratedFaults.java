package io.capstan.sim.fault;

import java.util.List;
import java.util.stream.Stream;

/// Which faults a replication protocol claims to tolerate. A campaign injects no others: they would
/// only show what no protocol guarantees.
public final class ToleratedFaults {
    private ToleratedFaults() {}

    /// The kinds among `asked` that tables of this protocol tolerate.
    public static List<FaultKind> of(String protocol, List<FaultKind> asked) {
        Stream<FaultKind> all = asked.stream();
        return protocol.equals("quorum")
                ? all.filter(ToleratedFaults::toleratedByQuorum).toList()
                : all.filter(ToleratedFaults::toleratedByRaft).toList();
    }

    /// These two need replicas that work without a leader.
    private static boolean toleratedByRaft(FaultKind kind) {
        return kind != FaultKind.LONG_ISOLATION && kind != FaultKind.RESTART_LOOP;
    }

    /// Most faults that are aimed at a role need a leader.
    private static boolean toleratedByQuorum(FaultKind kind) {
        return switch (kind) {
            case TRANSFER -> false;
            case HIT_AT_MARK, PARTITION_JOINT_CONFIG, LONG_ISOLATION, RESTART_LOOP -> true;
            default -> kind.group() != FaultKind.Group.AIMED;
        };
    }
}
