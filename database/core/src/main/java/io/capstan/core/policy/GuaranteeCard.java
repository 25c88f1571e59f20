package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import java.util.Locale;
import java.util.Optional;

/// Prints the guarantee card of a table: six lines that say what the table guarantees. The card is
/// derived from [Guarantees] alone.
public final class GuaranteeCard {
    static final String NO_TRANSACTIONS = "refused: the table has no single order of writes";

    private final String table;
    private final Guarantees guarantees;

    private GuaranteeCard(String table, Guarantees guarantees) {
        this.table = table;
        this.guarantees = guarantees;
    }

    /// The card as text, without a newline at the end.
    public static String format(String table, Guarantees guarantees) {
        QuorumPolicy quorum = guarantees.policy().quorum().orElse(null);
        if (quorum == null) return new GuaranteeCard(table, guarantees).text();
        QuorumSizes sizes = new QuorumSizes(guarantees.policy());
        if (sizes.supportsLinearizable())
            return new LinearizableGuaranteeText(table, guarantees).text();
        return sizes.hasLocalQuorum()
                ? new LocalGuaranteeText(table, guarantees, quorum).text()
                : new QuorumGuaranteeText(table, guarantees, quorum).text();
    }

    /// The card of a table in a cluster whose system group has so many voters. It has a further
    /// line if that group survives fewer failures than the table.
    public static String format(String table, Guarantees guarantees, int systemVoters) {
        return format(table, guarantees) + systemGroupLine(guarantees, systemVoters);
    }

    /// The further line, after a newline; empty if there is none.
    public static String systemGroupLine(Guarantees guarantees, int voters) {
        int tolerated = (voters - 1) / 2;
        // How many failures a local majority survives depends on where they are.
        int ofTable =
                guarantees.policy().quorum().filter(its -> its.writeQuorum().isLocal()).isPresent()
                        ? (guarantees.policy().replicas() - 1) / 2
                        : guarantees.writeFaultTolerance();
        if (tolerated >= ofTable) return "";
        String survives =
                voters == 1
                        ? "has one voter and survives no failure of it"
                        : "survives only " + tolerated + " of its " + voters + " voters down";
        return "\n"
                + line(
                        "cluster",
                        "the system group "
                                + survives
                                + "; without it there are no new tables, backups, or changes of"
                                + " users and nodes");
    }

    private String text() {
        return lines(
                headLine(),
                readsLine(),
                survivesLine(),
                partitionLine(),
                normalLine(),
                transactionsLine());
    }

    private String headLine() {
        TablePolicy policy = guarantees.policy();
        return String.format(
                Locale.ROOT,
                "%s: %s N=%d, quorum %d; %s",
                table,
                policy.replication(),
                policy.replicas(),
                guarantees.writeQuorum(),
                shardLayout(policy));
    }

    private String readsLine() {
        Consistency usual = guarantees.policy().consistency();
        Optional<Consistency> floor = guarantees.policy().floor();
        String weaker =
                floor.map(least -> "; a request may ask for another level, never below " + least)
                        .orElse("; a request may ask for any level");
        return usual + weaker;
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
        return guarantees.policy().commitWait()
                ? "externally consistent, like plain writes: each waits twice clock.max_error"
                : "strictly serializable by default; read-only ones may lag by the clock error";
    }

    private boolean weakReadsAllowed() {
        return guarantees.policy().floor().map(Consistency.EVENTUAL::isAtLeast).orElse(true);
    }

    /// The layout that all cards share.
    static String lines(
            String head,
            String reads,
            String survives,
            String partition,
            String otherwise,
            String transactions) {
        return String.join(
                "\n",
                head,
                line("reads", reads),
                line("survives", survives),
                line("partition", partition),
                line("normally", otherwise),
                line("transaction", transactions));
    }

    /// How the keys are partitioned.
    static String shardLayout(TablePolicy policy) {
        return String.format(
                Locale.ROOT,
                "%d %s by %s",
                policy.shards(),
                policy.shards() == 1 ? "shard" : "shards",
                policy.partitioning().name().toLowerCase(Locale.ROOT));
    }

    static String line(String name, String text) {
        return String.format(Locale.ROOT, "  %-11s %s", name, text);
    }
}
