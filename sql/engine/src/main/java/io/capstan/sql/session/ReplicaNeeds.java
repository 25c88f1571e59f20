package io.capstan.sql.session;

import static io.capstan.sql.cell.NodeNeed.Level.ALL_REPLICAS;
import static io.capstan.sql.cell.NodeNeed.Level.MAJORITY;
import static io.capstan.sql.cell.NodeNeed.Level.QUORUM;
import static io.capstan.sql.cell.NodeNeed.Level.REFUSED;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.LevelCheck;
import io.capstan.core.policy.Requirement;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the reads and writes of a table need by its policy, as on its card.
record ReplicaNeeds(SqlCatalog catalog, TableDefinition table, Guarantees guarantees) {
    private static final Consistency ADVISED = new Consistency.Bounded(Duration.ofHours(1));

    /// The price of reading a consistent table at a weaker level.
    static String lateChanges(String table, Consistency level) {
        return "changes to "
                + table
                + ", such as revoked permissions or disabled users, then arrive late"
                + (level instanceof Consistency.Bounded(Duration bound)
                        ? " by up to " + Durations.format(bound)
                        : ", for as long as a cut lasts");
    }

    Optional<NodeNeed> ofWrite() {
        String what = "writing " + table.name();
        return hasLeader()
                ? Optional.of(
                        MAJORITY.because(
                                what + " needs a majority",
                                NodeNeed.withCommand(
                                        "see whether the table can become available",
                                        "SELECT * FROM capstan_advise('"
                                                + sqlName().replace("'", "''")
                                                + "', $$replication = 'multi_primary'$$)")))
                : of(
                        Requirement.ofWrites(guarantees),
                        what,
                        "lower the table's write_quorum, or use replication = 'multi_primary'");
    }

    /// `chosen` is null for the table's own level. Of several levels, the last is the weakest.
    Optional<NodeNeed> ofRead(@Nullable LevelChoice chosen, boolean hasToken) {
        List<Consistency> levels =
                chosen == null ? List.of(guarantees.policy().consistency()) : chosen.levels();
        for (Consistency level : levels)
            if (!allows(level) && (level.equals(levels.getLast()) || guarantees.supports(level)))
                return Optional.of(
                        REFUSED.because(
                                table.name() + " cannot be read at " + level,
                                "choose a level on the table's card"));
        Consistency level = levels.getLast();
        String what = "reading " + table.name() + " at " + level;
        String remedy = remedy(level, chosen != null);
        if (hasLeader()
                && (level.equals(Consistency.LINEARIZABLE) || level.equals(Consistency.CAUSAL)))
            return Optional.of(MAJORITY.because(what + " needs a majority", remedy));
        AccessMode mode = AccessMode.of(AccessMode.DEFAULT, guarantees, level);
        Availability promise = Availability.ofReads(guarantees, mode, what).getLast();
        NodeNeed.Level others = hasLeader() ? MAJORITY : ALL_REPLICAS;
        boolean fallsBack =
                table.hasCells()
                        && chosen == null
                        && !hasToken
                        && level.equals(Consistency.READ_YOUR_WRITES);
        return of(promise.needs(), what, remedy)
                .or(() ->
                        promise.lasts()
                                .map(Durations::format)
                                .map(time ->
                                        others.because(
                                                        what
                                                                + " needs the other side once the replica is "
                                                                + time
                                                                + " behind",
                                                        remedy)
                                                .waived("for up to " + time + " of a cut")))
                .or(() ->
                        Optional.of(
                                        others.because(
                                                        what
                                                                + " needs a replica that has what the session has seen",
                                                        remedy)
                                                .waived(
                                                        "if this side has what the session has seen"))
                                .filter(_ -> mode.isSessionLevel() && !fallsBack));
    }

    private String remedy(Consistency level, boolean isChosen) {
        if (!hasLeader()) return "read at a weaker level, or with a smaller read_quorum";
        if (isChosen
                || !level.equals(Consistency.LINEARIZABLE)
                || !allows(ADVISED)
                || table.storage().isKeyValueTable())
            return "accept a weaker level, but "
                    + lateChanges(table.name(), Consistency.EVENTUAL)
                    + " or its bound allows";
        return NodeNeed.withCommand(
                "give the table a weaker level, but " + lateChanges(table.name(), ADVISED),
                "ALTER TABLE " + sqlName() + " SET (consistency = '" + ADVISED + "')");
    }

    private Optional<NodeNeed> of(Requirement needed, String what, String remedy) {
        if (needed.equals(Requirement.of(1))) return Optional.empty();
        int all = guarantees.policy().replicas();
        return Optional.of(
                (needed.replicas() == all ? ALL_REPLICAS : QUORUM)
                        .because(what + " needs " + needed.describe(all), remedy));
    }

    private boolean hasLeader() {
        return guarantees.policy().has(Trait.ONE_ORDER);
    }

    private boolean allows(Consistency level) {
        return guarantees.checkLevel(table.name(), level) instanceof LevelCheck.Allowed;
    }

    private String sqlName() {
        return table.storage().isKeyValueTable()
                ? Identifiers.quote(table.name())
                : NodeNeed.sqlName(catalog, table.schemaOid(), table.name());
    }
}
