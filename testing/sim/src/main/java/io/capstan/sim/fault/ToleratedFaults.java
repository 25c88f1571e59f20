package io.capstan.sim.fault;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.SampleOptions;
import java.util.List;

/// Which faults a replication protocol claims to tolerate. A campaign injects no others: they would
/// only show what no protocol guarantees.
public final class ToleratedFaults {
    private ToleratedFaults() {}

    /// The kinds among `asked` that tables of this protocol tolerate.
    public static List<FaultKind> of(String protocol, List<FaultKind> asked) {
        ReplicationProtocol<?> declared =
                Protocols.named(protocol)
                        .orElseThrow(() -> new IllegalArgumentException("no protocol " + protocol));
        TablePolicy sample = Protocols.REGISTRY.parse(SampleOptions.of(declared)).orElseThrow();
        List<FaultKind> excepted =
                declared.untoleratedFaults().stream()
                        .flatMap(word -> FaultKind.parse(word).stream())
                        .toList();
        return asked.stream()
                .filter(kind -> kind != FaultKind.COLLUDE || asked.size() == 1)
                .filter(kind -> !excepted.contains(kind) && appliesTo(sample, kind))
                .toList();
    }

    private static boolean appliesTo(TablePolicy table, FaultKind kind) {
        if (kind.group() == FaultKind.Group.BYZANTINE) return table.has(Trait.BYZANTINE);
        if (!table.has(Trait.LEADER)) return appliesWithoutLeader(kind);
        return switch (kind) {
            case LONG_ISOLATION, RESTART_LOOP -> false;
            case TRANSFER, PARTITION_DURING_TRANSFER, SLOW_TRANSFER_TARGET ->
                    table.has(Trait.LEADER_TRANSFER);
            default -> true;
        };
    }

    /// Most faults that are aimed at a role need a leader.
    private static boolean appliesWithoutLeader(FaultKind kind) {
        return switch (kind) {
            case TRANSFER -> false;
            case HIT_AT_MARK, PARTITION_JOINT_CONFIG, LONG_ISOLATION, RESTART_LOOP -> true;
            default -> kind.group() != FaultKind.Group.AIMED;
        };
    }
}
