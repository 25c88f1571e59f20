package io.capstan.sql.cell;

import io.capstan.core.policy.ShortCard;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The lines of an available table's guarantee card that depend on its definition in SQL.
public final class MergeCard {
    private static final String ALL_FOR_DELETE =
            "DELETE needs all replicas of the available tables that refer to it";

    /// What a write can lose to, as the short card sums it up.
    private enum Loss {
        COLUMN,
        TIED_COLUMN,
        INSERT,
        KEY_CHANGE,
        DELETE,
        PARENT
    }

    /// A line of the whole card, and the loss that it admits. Both cards follow from these.
    private record Caveat(String text, Optional<Loss> loss) {
        Caveat(String text) {
            this(text, Optional.empty());
        }

        Caveat(Loss loss, String text) {
            this(text, Optional.of(loss));
        }
    }

    private MergeCard() {}

    /// Those of all tables whose rows are in this keyspace.
    public static String linesOf(String keyspace, SqlCatalog catalog) {
        return catalog.tables().stream()
                .filter(table -> table.storage().keyspace().name().equals(keyspace))
                .map(table -> linesOf(table, catalog))
                .collect(Collectors.joining());
    }

    /// Each begins with a line break. Of the other tables, only the parents of available ones have
    /// any.
    public static String linesOf(TableDefinition table, SqlCatalog catalog) {
        if (table.primaryKey().isEmpty()) return "";
        return (table.hasCells() ? merging(table, catalog) : "")
                + ConstraintNeeds.ofAnyWrite(table, catalog).stream()
                        .map(need -> "\n  constraint  " + need.reason())
                        .collect(Collectors.joining());
    }

    /// Adds to the short card what follows from the table's definition.
    public static ShortCard addTo(ShortCard card, TableDefinition table, SqlCatalog catalog) {
        return (table.hasCells() ? card.losing(loss(table, catalog)) : card)
                .withConstraints(need(table, catalog));
    }

    /// What concurrent writes to this available table can lose, in at most two lines.
    private static String loss(TableDefinition table, SqlCatalog catalog) {
        List<Loss> losses =
                Stream.concat(exceptions(table).stream(), cautions(table, catalog).stream())
                        .flatMap(caveat -> caveat.loss().stream())
                        .distinct()
                        .sorted()
                        .toList();
        var amongWrites = new StringBuilder();
        var toRemovals = new StringBuilder();
        for (Loss loss : losses)
            switch (loss) {
                case COLUMN -> amongWrites.append("one of two concurrent writes to a column");
                case TIED_COLUMN -> amongWrites.append(" or to columns tied by a constraint");
                case INSERT ->
                        amongWrites.append(
                                amongWrites.isEmpty()
                                        ? "one of two concurrent inserts of a key"
                                        : ", even of two inserts");
                case KEY_CHANGE -> toRemovals.append("a write concurrent with a change of key");
                case DELETE -> toRemovals.append(" or DELETE");
                case PARENT -> toRemovals.append(" of its row or parent");
            }
        String lost =
                amongWrites.isEmpty() ? toRemovals.toString() : amongWrites + "; " + toRemovals;
        return losses.contains(Loss.TIED_COLUMN) ? lost : lost + whatMerges(table);
    }

    private static String whatMerges(TableDefinition table) {
        MergedColumns merged = MergedColumns.of(table);
        List<String> merging = new ArrayList<>();
        if (!merged.counters().isEmpty()) merging.add("counters");
        if (!merged.sets().isEmpty()) merging.add("sets");
        return merging.isEmpty() ? "" : "; " + String.join(" and ", merging) + " merge";
    }

    private static boolean hasPlainColumns(TableDefinition table) {
        MergedColumns merged = MergedColumns.of(table);
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        return table.columns().stream()
                .map(TableColumn::number)
                .anyMatch(number -> !key.contains(number) && !merged.contains(number));
    }

    /// The most that the table's constraints need beyond its policy, in one short line.
    private static Optional<String> need(TableDefinition table, SqlCatalog catalog) {
        if (table.primaryKey().isEmpty() || ConstraintNeeds.ofAnyWrite(table, catalog).isEmpty())
            return Optional.empty();
        if (!table.hasCells()) return Optional.of(ALL_FOR_DELETE);
        CellConstraints constraints = CellConstraints.of(table);
        if (!constraints.bounds().isEmpty())
            return Optional.of(
                    "INSERT needs a majority; DELETE, or subtracting beyond a node's share, all replicas");
        if (catalog.referencesTo(table.oid()).stream()
                .anyMatch(from -> CellConstraints.marksParents(from.child(), from.key(), table)))
            return Optional.of(
                    constraints.ordersWrites()
                            ? "INSERT and changes of a unique column need a majority; DELETE, all replicas"
                            : ALL_FOR_DELETE);
        if (constraints.ordersWrites())
            return Optional.of("INSERT, DELETE and changes of a unique column need a majority");
        return table.foreignKeys().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "a write needs more nodes if its parent row has not reached this node");
    }

    private static String merging(TableDefinition table, SqlCatalog catalog) {
        return "\n  updates     "
                + updates(UpdateRule.of(table))
                + lines("except", exceptions(table))
                + lines("beware", cautions(table, catalog))
                + "\n  conflicts   capstan_conflicts() lists the values that were lost to concurrent writes";
    }

    private static String lines(String label, List<Caveat> caveats) {
        return caveats.stream()
                .map(caveat -> "\n  " + label + "      " + caveat.text())
                .collect(Collectors.joining());
    }

    private static String updates(UpdateRule rule) {
        return switch (rule) {
            case ASSIGNED ->
                    "two concurrent statements that assign constants to a row end as if one had run after the other";
            case CHANGED ->
                    "an UPDATE writes only the values that differ from the row that it has read, so two can leave a row that neither wrote";
            case EARLIER ->
                    "as in release 0.4, an UPDATE of most columns writes only the values that differ from the row that it has read, so two can leave a row that neither wrote; SET (updates = 'assigned') ends that";
        };
    }

    private static List<Caveat> cautions(TableDefinition table, SqlCatalog catalog) {
        List<Caveat> all = new ArrayList<>();
        all.add(new Caveat("an ORM's version column does not detect a concurrent writer"));
        all.add(new Caveat("a trigger writes only the values that it changes"));
        all.add(
                new Caveat(
                        "triggers and row security check each write, but not the row that a merge produces"));
        all.add(
                new Caveat(
                        "triggers and row security fail if a table that they read is out of reach"));
        all.add(
                new Caveat(
                        "a search by an index can miss or repeat a row that changes meanwhile; after the loss of a disk it can miss rows until REINDEX"));
        all.add(
                new Caveat(
                        "a backup can hold a part of a transaction, and lacks the writes of absent nodes"));
        if (!MergedColumns.of(table).counters().isEmpty())
            all.add(
                    new Caveat(
                            "if concurrent increments overflow a counter, it shows the limit of its type; a bigint wraps around"));
        CellConstraints constraints = CellConstraints.of(table);
        if (!constraints.uniqueKeys().isEmpty())
            all.add(
                    new Caveat(
                            "a replica that is behind can show a unique value in its old row and in its new one"));
        if (!constraints.bounds().isEmpty())
            all.add(
                    new Caveat(
                            "a counter's bound does not hold if a disk is rolled back unnoticed, or a node that was removed as lost keeps running"));
        if (table.foreignKeys().stream()
                .anyMatch(key ->
                        catalog.object(TableDefinition.class, key.parentOid())
                                .filter(parent -> !CellConstraints.marksParents(table, key, parent))
                                .isPresent()))
            all.add(
                    new Caveat(
                            Loss.PARENT,
                            "if its parent in an available table is deleted concurrently, a row stays visible until VACUUM or the background cleaner moves or removes it"));
        return all;
    }

    private static List<Caveat> exceptions(TableDefinition table) {
        List<Caveat> all = new ArrayList<>();
        if (!CellConstraints.of(table).ordersWrites())
            all.add(
                    new Caveat(
                            Loss.INSERT,
                            "two upserts that both find no row both insert, and neither runs its update"));
        all.add(
                new Caveat(
                        "a value computed from the row, as in n = n + 1, can lose a concurrent update, unless the column is a counter or set",
                        hasPlainColumns(table) ? Optional.of(Loss.COLUMN) : Optional.empty()));
        if (!CellConstraints.of(table).uniqueKeys().isEmpty())
            all.add(
                    new Caveat(
                            "setting a unique column to the value that it has on this node writes nothing to it, so a concurrent change of that column stays"));
        all.add(
                new Caveat(
                        Loss.KEY_CHANGE,
                        "changing the primary key, also by a cascade, deletes the row and inserts another, so concurrent updates and increments are LOST, and two such changes can leave two rows"));
        all.add(
                new Caveat(
                        Loss.DELETE,
                        "an upsert that finds its row can lose to any concurrent DELETE"));
        MergedColumns merged = MergedColumns.of(table);
        if (!merged.counters().isEmpty())
            all.add(
                    new Caveat(
                            "setting a counter in a trigger, or to an expression such as greatest(n, 5), adds the difference to it"));
        if (!merged.sets().isEmpty()) all.add(new Caveat("a set gets the members of both writes"));
        if (!merged.counters().isEmpty() && UpdateRule.of(table) != UpdateRule.ASSIGNED)
            all.add(
                    new Caveat(
                            "assigning a counter adds the difference, so two resets both subtract"));
        List<Integer> claimed = CellConstraints.of(table).claimed();
        for (BitSet tied : TiedColumns.of(table))
            if (!tied.stream().allMatch(claimed::contains))
                all.add(
                        new Caveat(
                                Loss.TIED_COLUMN,
                                tied.stream()
                                        .mapToObj(number -> table.column(number).name())
                                        .collect(
                                                Collectors.joining(
                                                        ", ",
                                                        "a write of one of (",
                                                        ") writes all of them"))));
        return all;
    }
}
