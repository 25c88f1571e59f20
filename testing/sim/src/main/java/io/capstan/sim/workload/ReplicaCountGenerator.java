package io.capstan.sim.workload;

import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import java.util.List;

/// Chooses the number of replicas that a request names: mostly that of its table, but in some runs
/// many requests name their own.
final class ReplicaCountGenerator {
    private static final double OVERRIDE_RUN_SHARE = 0.25;
    private static final double OVERRIDE_SHARE = 0.4;

    private static final List<ReplicaCount> READ_COUNTS =
            List.of(ReplicaCount.ONE, ReplicaCount.exactly(2), ReplicaCount.ALL);

    /// Without one replica: a write that only one replica holds is lost with that node, and nodes
    /// may be lost if the table's own quorum tolerates that.
    private static final List<ReplicaCount> WRITE_COUNTS =
            List.of(ReplicaCount.MAJORITY, ReplicaCount.ALL);

    private final Randomness random;
    private final double overrideShare;

    ReplicaCountGenerator(Randomness random) {
        this.random = random.stream("numbers");
        overrideShare = this.random.chance(OVERRIDE_RUN_SHARE) ? OVERRIDE_SHARE : 0;
    }

    ReplicaCount generate(boolean read) {
        if (!random.chance(overrideShare)) return ReplicaCount.AS_TABLE;
        return random.pick(read ? READ_COUNTS : WRITE_COUNTS);
    }
}
