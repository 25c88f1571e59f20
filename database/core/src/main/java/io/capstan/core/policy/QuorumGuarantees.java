package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.Guarantees.PacelcChoice;
import io.capstan.core.quorum.ReplicaCount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Derives the guarantees of a table with `replication=quorum`.
///
/// A read asks R replicas, and W of N replicas acknowledge a write. If R + W > N, every read sees
/// every acknowledged write. That alone does not make a table linearizable: a write that was not
/// acknowledged may appear, disappear, and appear again until a read has repaired it. Some tables
/// ([QuorumSizes]) are linearizable because their writes first ask for the newest version, and
/// their reads write the result back to as many replicas as a write needs.
///
/// If spares count for a write (`sloppy=on`), only the coordinator is certain to hold it. W
/// replicas or spares make the write durable, but reads see it only as if W were 1.
///
/// DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (2007), section 4.5; Lynch
/// and Shvartsman, "Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts"
/// (1997); Rystsov, "CASPaxos: Replicated State Machines without Logs" (2018).
final class QuorumGuarantees {
    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.CAUSAL,
                    new Consistency.Bounded(Duration.ZERO),
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    private QuorumGuarantees() {}

    static Guarantees of(TablePolicy policy) {
        return new QuorumSizes(policy).supportsLinearizable()
                ? linearizable(policy)
                : notLinearizable(policy);
    }

    /// Reads at `eventual` ask one replica, so they succeed wherever one can be reached.
    private static Guarantees linearizable(TablePolicy policy) {
        QuorumSizes sizes = new QuorumSizes(policy);
        int replicas = policy.replicas();
        int read = sizes.readQuorum(Consistency.LINEARIZABLE, ReplicaCount.AS_TABLE);
        boolean linearizable = sizes.readsLinearizably(policy.consistency());
        List<Consistency> levels = new ArrayList<>(LEVELS);
        levels.addFirst(Consistency.LINEARIZABLE);
        return new Guarantees(
                QuorumRules.INSTANCE,
                policy,
                sizes.writeQuorum(ReplicaCount.AS_TABLE),
                sizes.readQuorum(policy.consistency(), ReplicaCount.AS_TABLE),
                replicas - read,
                replicas - 1,
                levels,
                policy.consistency() instanceof Consistency.Eventual
                        ? PacelcChoice.AVAILABILITY
                        : PacelcChoice.CONSISTENCY,
                linearizable ? PacelcChoice.CONSISTENCY : PacelcChoice.LATENCY);
    }

    private static Guarantees notLinearizable(TablePolicy policy) {
        QuorumPolicy quorum = policy.quorum().orElseThrow();
        int replicas = policy.replicas();
        int written = new QuorumSizes(policy).guaranteedHolders();
        int read = quorum.readQuorum().resolve(replicas);
        return new Guarantees(
                QuorumRules.INSTANCE,
                policy,
                quorum.writeQuorum().resolve(replicas),
                read,
                replicas - written,
                replicas - read,
                LEVELS,
                duringPartition(policy, read, written),
                read + written > replicas ? PacelcChoice.CONSISTENCY : PacelcChoice.LATENCY);
    }

    /// Every side of a partition stays available only if one replica is enough for reads and for
    /// writes (spares included, if they count), and the level needs no proof from other replicas.
    private static PacelcChoice duringPartition(TablePolicy policy, int read, int written) {
        boolean one = read == 1 && written == 1;
        return one && policy.consistency() instanceof Consistency.Eventual
                ? PacelcChoice.AVAILABILITY
                : PacelcChoice.CONSISTENCY;
    }
}
