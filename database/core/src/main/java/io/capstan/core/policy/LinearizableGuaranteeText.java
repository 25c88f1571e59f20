package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;
import java.util.Locale;

/// The guarantee card of a table with `replication=quorum` that supports `linearizable`
/// ([QuorumSizes]).
final class LinearizableGuaranteeText {
    private final Guarantees guarantees;
    private final TablePolicy policy;
    private final boolean conditional;
    private final int replicas;
    private final int read;
    private final int write;

    LinearizableGuaranteeText(Guarantees guarantees) {
        this.guarantees = guarantees;
        policy = guarantees.policy();
        conditional = new QuorumSizes(policy).isConditional();
        replicas = policy.replicas();
        read = new QuorumSizes(policy).readQuorum(Consistency.LINEARIZABLE, ReplicaCount.AS_TABLE);
        write = guarantees.writeQuorum();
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
                "quorum N=%d R=%d W=%d, %s",
                replicas,
                new QuorumSizes(policy).timestampQuorum(),
                write,
                conditional
                        ? "each row a register with conditional writes"
                        : "one order of writes for each row");
    }

    private String readsLine() {
        String registers =
                conditional
                        ? "; causal and monotonic_reads are served as linearizable, and other levels"
                                + " may show a write that is never committed"
                        : "";
        return policy.consistency()
                + "; a request may ask for any level"
                + policy.floor().map(least -> ", never below " + least).orElse("")
                + "; linearizable applies to each row separately"
                + registers;
    }

    private String survivesLine() {
        if (replicas == 1) return "no replica failure: there is only one copy";
        String down =
                String.format(
                        Locale.ROOT,
                        "%d of %d replicas down, for writes and linearizable reads",
                        guarantees.writeFaultTolerance(),
                        replicas);
        return weakReadsAllowed()
                ? down + "; " + guarantees.readFaultTolerance() + " down, for reads at eventual"
                : down;
    }

    private String partitionLine() {
        if (replicas == 1) return "answers only on the side that has the one copy";
        String side =
                String.format(
                        Locale.ROOT,
                        "the side with %d of %d replicas continues; the other refuses writes and"
                                + " linearizable reads",
                        Math.max(read, write),
                        replicas);
        return weakReadsAllowed() ? side + ", and still answers reads at eventual" : side;
    }

    private String normalLine() {
        String writes =
                conditional
                        ? "a write takes two rounds to %d of %d replicas"
                        : "a write asks for the newest version, then waits for %d of %d replicas";
        return String.format(
                Locale.ROOT,
                writes + "; a linearizable read waits until %d hold its result",
                write,
                replicas,
                read);
    }

    private boolean weakReadsAllowed() {
        return policy.floor().map(Consistency.EVENTUAL::isAtLeast).orElse(true);
    }
}
