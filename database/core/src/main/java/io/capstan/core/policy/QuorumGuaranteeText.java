package io.capstan.core.policy;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import java.util.Locale;

/// The guarantee card of a table with `replication=quorum`.
final class QuorumGuaranteeText {
    private final Guarantees guarantees;
    private final QuorumPolicy quorum;
    private final int replicas;
    private final int read;
    private final int write;

    /// How many of the nodes that hold a write may be spares.
    private final int spares;

    QuorumGuaranteeText(Guarantees guarantees, QuorumPolicy quorum) {
        this.guarantees = guarantees;
        this.quorum = quorum;
        replicas = guarantees.policy().replicas();
        read = guarantees.readQuorum();
        write = guarantees.writeQuorum();
        spares = write - new QuorumSizes(guarantees.policy()).guaranteedHolders();
    }

    CardText text() {
        return new CardText(
                headLine(),
                readsLine(),
                survivesLine(),
                partitionLine(),
                normalLine(),
                CardText.NO_TRANSACTIONS);
    }

    private String headLine() {
        return String.format(
                Locale.ROOT,
                "quorum N=%d R=%d W=%d%s, %s",
                replicas,
                read,
                write,
                quorum.sloppy() ? " sloppy" : "",
                ConflictText.name(quorum.conflict()));
    }

    private String readsLine() {
        TablePolicy policy = guarantees.policy();
        String seen =
                guarantees.readsMeetWrites()
                        ? " sees every acknowledged write (R+W>N)"
                        : spares > 0
                                ? " may miss acknowledged writes (sloppy: spares may have them)"
                                : " may miss acknowledged writes (R+W<=N)";
        return policy.consistency()
                + seen
                + "; a request may ask for any level but linearizable"
                + policy.floor().map(least -> ", never below " + least).orElse("");
    }

    private String survivesLine() {
        if (replicas == 1) return "no replica failure: there is only one copy";
        if (spares > 0)
            return String.format(
                    Locale.ROOT,
                    "%d of %d replicas down for writes, with %s in their place; %d down for reads",
                    guarantees.writeFaultTolerance(),
                    replicas,
                    spareNodes(),
                    guarantees.readFaultTolerance());
        if (guarantees.writeFaultTolerance() == guarantees.readFaultTolerance())
            return String.format(
                    Locale.ROOT,
                    "%d of %d replicas down, for reads and writes",
                    guarantees.writeFaultTolerance(),
                    replicas);
        return String.format(
                Locale.ROOT,
                "%d of %d replicas down for writes, %d down for reads",
                guarantees.writeFaultTolerance(),
                replicas,
                guarantees.readFaultTolerance());
    }

    private String partitionLine() {
        if (replicas == 1) return "answers only on the side that has the one copy";
        return sides()
                + ConflictText.inPartition(quorum.conflict())
                + (write > 1
                        ? "; a write that names fewer replicas is LOST if they are cut off and replaced"
                        : "");
    }

    private String sides() {
        if (read == 1 && write == 1) return "answers on every side that holds a replica";
        return spares == 0
                ? String.format(
                        Locale.ROOT,
                        "a side reads with %d and writes with %d of %d replicas",
                        read,
                        write,
                        replicas)
                : String.format(
                        Locale.ROOT,
                        "a side reads with %d of %d replicas, and writes with %d and %s",
                        read,
                        replicas,
                        write - spares,
                        spareNodes());
    }

    private String spareNodes() {
        return spares == 1 ? "another node" : spares + " other nodes";
    }

    private String normalLine() {
        return String.format(
                Locale.ROOT,
                "a write waits for %d of %d replicas, a read for %d%s",
                write,
                replicas,
                read,
                guarantees.readsMeetWrites() ? "" : ": low latency, stale reads possible");
    }
}
