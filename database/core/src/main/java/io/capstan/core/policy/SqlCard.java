package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.Requirement.Dependency;
import io.capstan.core.version.ConflictRule;
import java.util.ArrayList;
import java.util.List;

/// Derives the card of a table as SQL statements with default settings meet it.
record SqlCard(Guarantees table) {
    FrontendCard card() {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, policy().consistency());
        List<Availability> promises = new ArrayList<>(Availability.ofReads(table, usual, "reads"));
        promises.add(new Availability(Kind.WRITE, usual, "writes", writes()));
        if (hasTransactions() || hasCells()) {
            promises.add(new Availability(Kind.INCREMENT, usual, "writes", writes()));
            promises.add(new Availability(Kind.SEVERAL_ROWS, usual, "transactions", writes()));
        }
        for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.EVENTUAL))
            if (!level.equals(usual.level())
                    && table.checkLevel("", level) instanceof LevelCheck.Allowed)
                promises.addAll(
                        Availability.ofReads(
                                table,
                                AccessMode.of(level.toString(), table, level),
                                "reads at " + level));
        promises.add(
                new Availability(
                        Kind.GENERATED_KEY,
                        usual,
                        "generated keys",
                        merges() ? writes() : writes().and(Dependency.SQL_CATALOG)));
        return new FrontendCard(table, promises, wording(usual), FeedSupport.cardText(policy()));
    }

    private TablePolicy policy() {
        return table.policy();
    }

    private boolean hasTransactions() {
        return policy().has(Trait.TRANSACTIONS);
    }

    private boolean merges() {
        return !policy().has(Trait.ONE_ORDER);
    }

    private boolean hasCells() {
        return policy().quorum().filter(its -> its.conflict() == ConflictRule.CELLS).isPresent();
    }

    /// A statement reads a row before it writes it.
    private Requirement writes() {
        return Requirement.ofWrites(table).and(Requirement.ofReads(table, policy().consistency()));
    }

    private CardText wording(AccessMode usual) {
        CardText text = table.rules().card(table);
        if (!writes().equals(Requirement.ofWrites(table)))
            text = text.withSurvives(text.survives() + "; a write also reads its row");
        return text.withReads(readsLine(usual))
                .withPartition(conflicts())
                .withTransaction(transactionLine())
                .with("needs", needsLine());
    }

    private String readsLine(AccessMode usual) {
        return usual.describe()
                + "; capstan.consistency chooses another level"
                + policy().floor().map(least -> ", never below " + least).orElse("")
                + (table.supports(Consistency.LINEARIZABLE) ? "" : ", but not linearizable")
                + (hasTransactions() && !usual.isLinearizable()
                        ? "; writes, locks, constraints and SERIALIZABLE always read the latest rows"
                        : "");
    }

    private String conflicts() {
        if (policy().supportsConditions()) return "";
        return "; two inserts of one key both succeed, and of two concurrent writes to one "
                + (hasCells()
                        ? "column one is LOST, but counters and sets merge, and DELETE wins over UPDATE"
                        : "row one is LOST");
    }

    private String transactionLine() {
        if (hasTransactions())
            return FrontendCard.SQL_ISOLATION.name().replace('_', ' ')
                    + " by default, REPEATABLE READ or SERIALIZABLE on request"
                    + (policy().commitWait() ? "; each commit waits twice clock.max_error" : "");
        return hasCells()
                ? "all writes take effect or none, but not at one moment, and without isolation or row locks"
                : "reads freely, without isolation, and writes one row and nothing else";
    }

    private String needsLine() {
        return "a majority of the database's catalog for schema changes"
                + (merges()
                        ? ", and once a node has used up its reserved values of a sequence"
                        : " and sequences")
                + (hasCells()
                        ? "; that majority also for a transaction that writes tables with transactions too. The batch log is in the table's own shards"
                        : "");
    }
}
