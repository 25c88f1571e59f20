package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.Requirement.Dependency;
import io.capstan.core.version.ConflictRule;
import java.util.ArrayList;
import java.util.List;

/// Derives the card of a table as SQL statements with default settings meet it.
///
/// `keyspace` is named as in the engine's `KeyspaceNames`, which says how the table is stored.
record SqlCard(String keyspace, Guarantees table, Placement placement) {
    private static final Requirement CONNECTIONS =
            Requirement.of(0).and(Dependency.SYSTEM_GROUP_COPY).and(Dependency.SQL_CATALOG_COPY);

    FrontendCard card() {
        AccessMode usual = usualMode();
        List<Availability> promises = new ArrayList<>(reads(usual, "reads"));
        promises.add(new Availability(Kind.WRITE, usual, "writes", writes()));
        if (hasTransactions() || hasCells()) {
            promises.add(new Availability(Kind.INCREMENT, usual, "writes", writes()));
            promises.add(new Availability(Kind.SEVERAL_ROWS, usual, "transactions", writes()));
        }
        promises.add(
                new Availability(
                        Kind.GENERATED_KEY,
                        usual,
                        "generated keys",
                        reservesKeys() || holdsCatalog()
                                ? writes()
                                : writes().and(Dependency.SQL_CATALOG)));
        for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.EVENTUAL))
            if (!level.equals(usual.level())
                    && table.checkLevel("", level) instanceof LevelCheck.Allowed)
                promises.addAll(
                        reads(AccessMode.of(level.toString(), table, level), "reads at " + level));
        return new FrontendCard(table, promises, CONNECTIONS, wording(usual), feedLine());
    }

    private TablePolicy policy() {
        return table.policy();
    }

    private boolean hasTransactions() {
        return policy().has(Trait.TRANSACTIONS);
    }

    private boolean holdsCatalog() {
        return keyspace.matches("sql\\.[^.]*");
    }

    private boolean isKind(String kind) {
        return keyspace.matches("sql\\.[^.]*\\." + kind + "_\\d+");
    }

    /// Its own shards hold the versions of its schema.
    private boolean isRegional() {
        return hasTransactions()
                && (isKind("directory") || (isKind("table") && !placement.options().isEmpty()));
    }

    private boolean reservesKeys() {
        return !hasTransactions()
                || isKind("directory")
                || (isRegional() && !placement.places().isEmpty());
    }

    /// Other tables with isolation check their schema at the catalog's leader.
    private Requirement withSchema(Requirement rows) {
        return hasTransactions() && !holdsCatalog() && !isRegional()
                ? rows.and(Dependency.SQL_CATALOG)
                : rows;
    }

    private List<Availability> reads(AccessMode mode, String label) {
        return Availability.ofReads(table, mode, label).stream()
                .map(read ->
                        read.lasts().isEmpty()
                                        && !read.mode().level().equals(Consistency.EVENTUAL)
                                        && read.needs().equals(Requirement.ofWrites(table))
                                ? read.needing(withSchema(read.needs()))
                                : read)
                .toList();
    }

    private boolean hasCells() {
        return policy().quorum().filter(its -> its.conflict() == ConflictRule.CELLS).isPresent();
    }

    /// A statement reads a row before it writes it. Without isolation it does so at the table's
    /// level.
    private Requirement writes() {
        Requirement reading = Availability.ofReads(table, usualMode(), "").getFirst().needs();
        return withSchema(Requirement.ofWrites(table).and(reading));
    }

    private AccessMode usualMode() {
        return AccessMode.of(AccessMode.DEFAULT, table, policy().consistency());
    }

    private String feedLine() {
        if (hasCells())
            return "delivers each changed row at least once, as merged; it may skip states in between, and never says up to when it is complete (no resolved times)";
        return hasTransactions()
                ? FeedSupport.cardText(policy())
                : "refused: in SQL a feed needs a table with isolation, or one that merges by column";
    }

    private CardText wording(AccessMode usual) {
        // SQL's sessions also read the catalog, so what a protocol says of its own causal reads
        // does not hold.
        CardText text = table.rules().card(table).without("causal");
        text =
                text.withHead(
                        text.head()
                                .replaceFirst("merged by cell|conflict=cells", "merged by column"));
        boolean hasSpares = policy().quorum().filter(its -> its.sloppy()).isPresent();
        if (writes().replicas() > Requirement.ofWrites(table).replicas()
                || (hasSpares && table.readQuorum() > 1))
            text =
                    text.withSurvives(
                            (policy().replicas() - writes().replicas())
                                    + " of "
                                    + policy().replicas()
                                    + " replicas down, since a write first reads its row at the table's level");
        text =
                text.withReads(readsLine(usual))
                        .withPartition(
                                hasCells() && !policy().supportsConditions()
                                        ? "; constraints can need more nodes"
                                        : "")
                        .withTransaction(transactionLine());
        if (usual.isSessionLevel()) text = text.with("session", sessionLine(usual));
        for (String conflict : conflicts()) text = text.with("concurrent", conflict);
        if (!hasTransactions() && !hasCells())
            text =
                    text.with(
                                    "beware",
                                    "outside BEGIN, a write stays even if a later statement that was sent with it fails")
                            .with(
                                    "beware",
                                    "a write through a node that has not heard of a TRUNCATE or DROP COLUMN is LOST");
        return text.with("needs", needsLine())
                .with("connecting", "needs " + CONNECTIONS.describe(policy().replicas()));
    }

    private String readsLine(AccessMode usual) {
        return usual.describe()
                + "; capstan.consistency chooses another level"
                + policy().floor().map(least -> ", never below " + least).orElse("")
                + (table.supports(Consistency.LINEARIZABLE) ? "" : ", but not linearizable")
                + (hasTransactions() && !usual.isLinearizable()
                        ? "; this level is for queries under READ COMMITTED, before a transaction's first write or lock"
                        : "");
    }

    private String sessionLine(AccessMode usual) {
        return "all connections to one node count as one session"
                + (hasCells() && usual.level().equals(Consistency.READ_YOUR_WRITES)
                        ? "; but one can miss another's write while every node that stores it is out of reach"
                        : "");
    }

    private List<String> conflicts() {
        if (policy().supportsConditions()) return List.of();
        return hasCells()
                ? List.of(
                        "two inserts of one key both succeed, unless the table has a UNIQUE constraint or a bounded counter",
                        "of two writes to one column of a row, one is LOST; but counters and sets merge, and DELETE wins over UPDATE")
                : List.of(
                        "two inserts of one key both succeed; of two writes to one row, one is LOST");
    }

    private String transactionLine() {
        if (hasTransactions())
            return FrontendCard.SQL_ISOLATION.name().replace('_', ' ')
                    + " by default, REPEATABLE READ or SERIALIZABLE on request"
                    + (policy().commitWait() ? "; each commit waits twice clock.max_error" : "");
        return hasCells()
                ? "all or nothing, but without isolation or row locks; other sessions can see some of its writes before the rest"
                : "may read any rows, without isolation, but may write only one row and nothing else";
    }

    private String needsLine() {
        List<String> uses = new ArrayList<>(List.of("schema changes"));
        if (isRegional())
            uses.addAll(
                    List.of(
                            "isolation above READ COMMITTED",
                            "LOCK TABLE",
                            "checks of foreign keys to other tables"));
        if (hasCells()) uses.add("commits that also write a consistent table");
        uses.add(reservesKeys() ? "nextval once a node has used up its reserve" : "nextval");
        return "a majority of the nodes that store the database's catalog for: "
                + String.join("; ", uses);
    }
}
