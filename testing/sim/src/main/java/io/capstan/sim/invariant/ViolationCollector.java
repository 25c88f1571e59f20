package io.capstan.sim.invariant;

import io.capstan.core.Invariant;
import io.capstan.sim.clock.VirtualTime;
import java.util.List;
import java.util.Optional;

/// Receives the violations of invariants and keeps the first; the run ends there.
public final class ViolationCollector {
    /// No order of the operations explains what a client saw. Lost acknowledged writes show up
    /// here.
    public static final String LINEARIZABILITY = "linearizability";

    /// A level weaker than linearizable did not keep its guarantee.
    public static final String LEVELS = "levels";

    /// Transactions showed an anomaly that their isolation level forbids.
    public static final String ISOLATION = "isolation";

    /// SQL, the catalog or a CRDT lost a row or an update that it had acknowledged.
    public static final String LOST_WRITE = "lost-write";

    /// A SQL index differs from its table.
    public static final String INDEX = "index";

    /// Rows break a unique or foreign key.
    public static final String CONSTRAINT = "constraint";

    /// A sequence gave out a value twice.
    public static final String SEQUENCE = "sequence";

    /// A saga is neither done nor undone, or a step took effect twice or out of order.
    public static final String SAGA = "saga";

    /// A scan skipped or repeated a row.
    public static final String SCAN = "scan";

    /// A feed left out, repeated, reordered or made up a change, or broke its resolved time.
    public static final String FEED = "feed";

    /// A lease of etcd or a session of ZooKeeper ended early or in parts, or a lock was won out of
    /// turn.
    public static final String LEASE = "lease";

    /// The shards of a table leave a gap or overlap.
    public static final String BOUNDS = "bounds";

    /// A table does not get the replicas that its owner has asked for.
    public static final String REPLICAS = "replicas";

    /// The system group has a size that it must not have.
    public static final String SYSTEM_GROUP = "system-group";

    /// After all faults ended, the cluster did not serve requests or did not become quiescent in
    /// time.
    public static final String LIVENESS = "liveness";

    /// A flood of requests alone caused an election, stopped useful work, or outlasted itself.
    public static final String OVERLOAD = "overload";

    /// Replicas at the same position have different states.
    public static final String CONVERGENCE = "convergence";

    /// Replicas applied different commands at the same index, or shards different outcomes of a
    /// commit.
    public static final String AGREEMENT = "agreement";

    /// An invariant of a replica, or across the replicas of a shard, does not hold.
    public static final String REPLICA_INVARIANT = "invariant";

    /// An honest node says that an honest replica has lied.
    public static final String ACCUSATION = "accusation";

    /// A simulated node threw an unexpected exception.
    public static final String DEFECT = "defect";

    /// Every invariant that a run can violate.
    public static final List<String> ALL =
            List.of(
                    LINEARIZABILITY,
                    LEVELS,
                    ISOLATION,
                    LOST_WRITE,
                    INDEX,
                    CONSTRAINT,
                    SEQUENCE,
                    SAGA,
                    SCAN,
                    FEED,
                    LEASE,
                    BOUNDS,
                    REPLICAS,
                    SYSTEM_GROUP,
                    LIVENESS,
                    OVERLOAD,
                    CONVERGENCE,
                    AGREEMENT,
                    REPLICA_INVARIANT,
                    ACCUSATION,
                    DEFECT);

    private final VirtualTime time;
    private Optional<InvariantViolation> first = Optional.empty();

    public ViolationCollector(VirtualTime time) {
        this.time = time;
    }

    public void report(String law, String story) {
        Invariant.check(ALL.contains(law), "unknown invariant %s", law);
        if (first.isEmpty()) first = Optional.of(new InvariantViolation(law, time.nanos(), story));
    }

    public boolean hasViolation() {
        return first.isPresent();
    }

    public Optional<InvariantViolation> firstViolation() {
        return first;
    }
}
