package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.Locale;
import java.util.Optional;

/// The guarantee card of a table whose leader replicates a log.
record LogGuaranteeText(Guarantees guarantees) {
    CardText text() {
        return new CardText(
                headLine(),
                readsLine(),
                survivesLine(),
                partitionLine(),
                normalLine(),
                transactionsLine());
    }

    private String headLine() {
        TablePolicy policy = guarantees.policy();
        return policy.replication()
                + " N="
                + policy.replicas()
                + ", quorum "
                + guarantees.writeQuorum();
    }

    private String readsLine() {
        Consistency usual = guarantees.policy().consistency();
        Optional<Consistency> floor = guarantees.policy().floor();
        String weaker =
                floor.map(least -> "; a request may ask for another level, never below " + least)
                        .orElse("; a request may ask for any level");
        if (guarantees.supports(Consistency.LINEARIZABLE)) return usual + weaker;
        return usual + weaker + (floor.isEmpty() ? " but linearizable" : ", nor linearizable");
    }

    private String survivesLine() {
        int replicas = guarantees.policy().replicas();
        if (replicas == 1) return "no replica failure: there is only one copy";
        String down =
                String.format(
                        Locale.ROOT,
                        "%d of %d replicas down, for reads and writes",
                        guarantees.writeFaultTolerance(),
                        replicas);
        if (!weakReadsAllowed()) return down;
        return down
                + String.format(
                        Locale.ROOT,
                        "; %d down, for reads at eventual",
                        guarantees.readFaultTolerance());
    }

    private String partitionLine() {
        int replicas = guarantees.policy().replicas();
        if (replicas == 1) return "answers only on the side that has the one copy";
        String majority =
                String.format(
                        Locale.ROOT,
                        "the side with %d of %d replicas continues; the other refuses writes and"
                                + " linearizable reads",
                        guarantees.writeQuorum(),
                        replicas);
        return weakReadsAllowed() ? majority + ", and still answers reads at eventual" : majority;
    }

    private String normalLine() {
        String writes =
                String.format(
                        Locale.ROOT,
                        "a write is acknowledged once %d of %d replicas hold it durably",
                        guarantees.writeQuorum(),
                        guarantees.policy().replicas());
        String reads =
                switch (guarantees.withoutPartition()) {
                    case CONSISTENCY ->
                            "a read asks the leader, or waits until the leader confirms it";
                    case LATENCY, AVAILABILITY ->
                            "the nearest replica that can prove the level answers a read";
                };
        return writes + "; " + reads;
    }

    private String transactionsLine() {
        if (!guarantees.policy().has(Trait.TRANSACTIONS)) return "refused";
        return guarantees.policy().commitWait()
                ? "externally consistent, like plain writes: each waits twice clock.max_error"
                : "strictly serializable by default; read-only ones may lag by the clock error";
    }

    private boolean weakReadsAllowed() {
        return guarantees.policy().floor().map(Consistency.EVENTUAL::isAtLeast).orElse(true);
    }
}
