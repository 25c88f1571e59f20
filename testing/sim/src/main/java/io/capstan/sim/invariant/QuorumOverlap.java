package io.capstan.sim.invariant;

import io.capstan.checker.history.Value;
import io.capstan.checker.streaming.GuaranteeViolation;
import io.capstan.checker.streaming.StreamingStalenessChecker;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.recording.operation.ClientOperation;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks what the quorum sizes of a table guarantee. If a read's replicas overlap those that hold
/// a write (R + W > N), the read misses no write that was acknowledged before it began. If they
/// overlap those that hold what another read returned (R + R > N), it misses nothing that was read
/// before.
///
/// A request may name its own number of replicas, so each read and each write counts with its own
/// number. Numbers below the table's count only as long as no replica was removed
/// ([RemovedReplicas]).
final class QuorumOverlap {
    private final RemovedReplicas removedReplicas;
    private final Map<String, Guarantees> guaranteesByTable = new TreeMap<>();

    /// Acknowledged versions, and versions that were read, by the number of replicas that certainly
    /// hold them.
    private final SortedMap<Integer, StreamingStalenessChecker> acknowledged = new TreeMap<>();

    private final SortedMap<Integer, StreamingStalenessChecker> read = new TreeMap<>();

    QuorumOverlap(RemovedReplicas removedReplicas) {
        this.removedReplicas = removedReplicas;
    }

    void tableAdded(String table, Guarantees guarantees) {
        guaranteesByTable.put(table, guarantees);
    }

    void writeCompleted(ClientOperation write) {
        Guarantees promised = guaranteesByTable.get(write.table());
        if (promised == null) return;
        addVersion(acknowledged, guaranteedHolders(promised, write), write, write.stamp().value());
    }

    private static void addVersion(
            SortedMap<Integer, StreamingStalenessChecker> known,
            int replicas,
            ClientOperation by,
            long version) {
        known.computeIfAbsent(replicas, r -> new StreamingStalenessChecker(0))
                .writeAcknowledged(key(by), version, by.completedNanos());
    }

    /// The smallest number of holders that guarantees that this read asks one of them.
    int holdersMetByRead(Guarantees promised, ClientOperation read) {
        int replicas = promised.policy().replicas();
        int asked = replicasAsked(promised, read);
        boolean fewer = asked < promised.readQuorum();
        if (fewer && removedReplicas.mayHaveAnswered(read.invokedNanos())) return replicas + 1;
        int least =
                removedReplicas.haveMembersChanged()
                        ? writeHolders(promised, ReplicaCount.AS_TABLE)
                        : 1;
        return Math.max(replicas - asked + 1, least);
    }

    private static int replicasAsked(Guarantees promised, ClientOperation read) {
        return new QuorumSizes(promised.policy()).readQuorum(read.level(), read.replicaCount());
    }

    /// How many replicas certainly hold an acknowledged write, or the result of a read. With a
    /// sloppy quorum, spares may hold a write in place of all replicas but its coordinator. What
    /// fewer replicas than the table's quorum returned may be lost when members change.
    static int guaranteedHolders(Guarantees promised, ClientOperation done) {
        if (done.isRead()) {
            int asked = replicasAsked(promised, done);
            return asked >= promised.readQuorum() ? asked : 0;
        }
        return writeHolders(promised, done.replicaCount());
    }

    private static int writeHolders(Guarantees promised, ReplicaCount named) {
        boolean sloppy = promised.policy().quorum().filter(QuorumPolicy::sloppy).isPresent();
        QuorumSizes sizes = new QuorumSizes(promised.policy());
        int asked = sizes.writeQuorum(named);
        return sloppy ? Math.min(asked, sizes.guaranteedHolders()) : asked;
    }

    /// Checks a read that found this version; all versions up to `gone` may have been removed.
    Optional<GuaranteeViolation> checkRead(ClientOperation found, long version, long gone) {
        Guarantees promised = guaranteesByTable.get(found.table());
        if (promised == null) return Optional.empty();
        int met = holdersMetByRead(promised, found);
        Optional<GuaranteeViolation> missed =
                findMissedVersion(acknowledged.tailMap(met), found, version, gone, "R + W > N")
                        .or(() ->
                                findMissedVersion(
                                        read.tailMap(met), found, version, gone, "R + R > N"));
        addVersion(read, guaranteedHolders(promised, found), found, version);
        return missed;
    }

    private static Optional<GuaranteeViolation> findMissedVersion(
            SortedMap<Integer, StreamingStalenessChecker> known,
            ClientOperation found,
            long version,
            long gone,
            String promise) {
        return known.values().stream()
                .flatMap(each ->
                        each
                                .read(found.client(), key(found), version, found.invokedNanos(), 0)
                                .stream())
                .filter(violation -> violation.expectedVersion() > gone)
                .findFirst()
                .map(violation -> violation.withGuarantee(promise));
    }

    private static Value key(ClientOperation operation) {
        return Value.of(operation.tableAndKey());
    }
}
