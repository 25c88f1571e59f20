package io.capstan.sql.cell;

import static io.capstan.sql.cell.NodeNeed.Level.ALL_REPLICAS;
import static io.capstan.sql.cell.NodeNeed.Level.MAJORITY;
import static io.capstan.sql.cell.NodeNeed.Level.REFUSED;

import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.schema.WriteOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What one write needs because of the [CellConstraints] of its table, and the foreign keys of
/// available tables from and to it.
public final class ConstraintNeeds {
    /// A commit with more would miss its deadline. It goes through the main keyspace instead, which
    /// needs a majority.
    public static final int MAX_ROWS_ALONE = 10_000;

    public static final int MAX_BOUNDED_ROWS_ALONE = 200;

    private static final String MARK_INSTEAD = "mark the row with an UPDATE, and delete it later";

    private final TableWrite write;
    private final TableDefinition table;
    private final CellConstraints constraints;
    private final List<NodeNeed> needs = new ArrayList<>();

    private ConstraintNeeds(TableWrite write) {
        this.write = write;
        table = write.table();
        constraints = CellConstraints.of(table);
    }

    public static List<NodeNeed> of(TableWrite write, SqlCatalog catalog) {
        var found = new ConstraintNeeds(write);
        if (found.constraints.ordersWrites()) found.addOrder();
        for (ForeignKey key : found.table.foreignKeys())
            if (found.table.hasCells() && write.sets(key.columns()))
                catalog.object(TableDefinition.class, key.parentOid())
                        .ifPresent(parent -> found.addParent(key, parent));
        for (SqlCatalog.Reference from : catalog.referencesTo(found.table.oid()))
            if (from.child().hasCells() && write.removesParentOf(from.key())) found.addChild(from);
        return found.needs;
    }

    /// Those of all writes that the table can get.
    public static List<NodeNeed> ofAnyWrite(TableDefinition table, SqlCatalog catalog) {
        List<Integer> all = table.columns().stream().map(TableColumn::number).toList();
        List<TableWrite> writes =
                List.of(
                        TableWrite.of(table, WriteOperation.INSERT, all, TableWrite.Value.GIVEN),
                        TableWrite.of(table, WriteOperation.UPDATE, all, TableWrite.Value.ADDED),
                        TableWrite.of(table, WriteOperation.UPDATE, all, TableWrite.Value.GIVEN),
                        TableWrite.deletion(table));
        return Stream.concat(
                        writes.stream().flatMap(write -> of(write, catalog).stream()),
                        ofSize(writes).stream())
                .distinct()
                .toList();
    }

    /// For the writes of one commit.
    public static List<NodeNeed> ofSize(Collection<TableWrite> writes) {
        long rows = 0;
        long boundedRows = 0;
        boolean isConstrained = false;
        for (TableWrite write : writes) {
            if (!write.table().hasCells()) continue;
            CellConstraints constraints = CellConstraints.of(write.table());
            isConstrained |= !constraints.isEmpty();
            rows += write.maxRows();
            if (!constraints.bounds().isEmpty()) boundedRows += write.maxRows();
        }
        if (boundedRows > MAX_BOUNDED_ROWS_ALONE)
            return List.of(size(MAX_BOUNDED_ROWS_ALONE, "bounded counters"));
        return isConstrained && rows > MAX_ROWS_ALONE
                ? List.of(size(MAX_ROWS_ALONE, "constraints"))
                : List.of();
    }

    private static NodeNeed size(int rows, String cause) {
        return MAJORITY.because(
                        "a commit of over "
                                + rows
                                + " rows in tables with "
                                + cause
                                + " needs a majority",
                        "write fewer rows at a time")
                .waived("for up to " + rows + " rows");
    }

    /// Names all constraints that put writes in order.
    public static String causeOfOrder(CellConstraints constraints) {
        return Stream.concat(
                        Stream.of(namesOfKeys(constraints)).filter(keys -> !keys.isEmpty()),
                        constraints.bounds().stream()
                                .map(bound -> "bounded counter " + bound.column().name()))
                .collect(Collectors.joining(", "));
    }

    private static String namesOfKeys(CellConstraints constraints) {
        return constraints.uniqueKeys().stream()
                .map(key -> "unique key " + key.name())
                .collect(Collectors.joining(", "));
    }

    private void addOrder() {
        boolean isBounded = !constraints.bounds().isEmpty();
        String keys = namesOfKeys(constraints);
        String cause =
                isBounded
                        ? "bounded counter " + constraints.bounds().getFirst().column().name()
                        : keys;
        NodeNeed.Level ofRemoval = isBounded ? ALL_REPLICAS : MAJORITY;
        switch (write.operation()) {
            case INSERT ->
                    needs.add(
                            need(
                                    MAJORITY,
                                    "inserting into " + table.name(),
                                    cause,
                                    isBounded
                                            ? "insert the rows beforehand"
                                            : "make the unique columns the primary key, or insert the rows beforehand"));
            case UPDATE -> {
                List<Integer> key = table.primaryKey().orElseThrow().columns();
                addChange(ofRemoval, key, cause);
                addChange(
                        MAJORITY,
                        constraints.claimed().stream()
                                .filter(column -> !key.contains(column))
                                .toList(),
                        keys);
                constraints.bounds().forEach(this::addCounter);
            }
            case DELETE, TRUNCATE ->
                    needs.add(
                            need(ofRemoval, "deleting from " + table.name(), cause, MARK_INSTEAD));
        }
    }

    private void addChange(NodeNeed.Level level, List<Integer> columns, String cause) {
        String names =
                columns.stream()
                        .filter(write.columns()::containsKey)
                        .map(number -> table.column(number).name())
                        .collect(Collectors.joining(" or "));
        if (!names.isEmpty())
            needs.add(
                    need(
                                    level,
                                    "changing " + names + " in " + table.name(),
                                    cause,
                                    "leave the value as it is")
                            .waived("unless it changes " + names));
    }

    private void addCounter(CounterBound bound) {
        TableWrite.Value value = write.columns().get(bound.number());
        if (value == null || value == TableWrite.Value.INCREASED) return;
        String name = bound.column().name();
        String counter = table.name() + "." + name;
        String cause = "check " + bound.check().name();
        if (!value.readsColumn() && UpdateRule.of(table) == UpdateRule.ASSIGNED) {
            needs.add(
                    need(
                            ALL_REPLICAS,
                            "assigning " + counter,
                            cause,
                            "add or subtract instead; if an ORM sends all columns, give the table updates = 'changed'"));
            return;
        }
        needs.add(
                ALL_REPLICAS
                        .because(
                                "a decrement of "
                                        + counter
                                        + " by more than this side's share needs the other replicas, because of "
                                        + cause,
                                "keep enough in stock; capstan_shares() shows where it is")
                        .waived("within this side's share"));
        if (value != TableWrite.Value.ADDED && !bound.column().notNull())
            needs.add(
                    need(
                                    ALL_REPLICAS,
                                    "giving " + counter + " its first value",
                                    cause,
                                    "make the column NOT NULL")
                            .waived("unless " + name + " is NULL"));
    }

    private void addParent(ForeignKey key, TableDefinition parent) {
        String writing = "writing a row of " + table.name();
        needs.add(
                (parent.hasCells()
                                ? ALL_REPLICAS.because(
                                        writing
                                                + " needs all replicas of "
                                                + parent.name()
                                                + " if its parent has not reached this side"
                                                + (CellConstraints.marksParents(table, key, parent)
                                                        ? " or is being deleted"
                                                        : "")
                                                + ", because of foreign key "
                                                + key.name(),
                                        "insert the parent on the same side")
                                : MAJORITY.because(
                                        writing
                                                + " needs a majority if its parent in "
                                                + parent.name()
                                                + " has not reached this side or is being deleted, because of foreign key "
                                                + key.name()
                                                + "; every parent counts as missing if the network partition is over 30 days old or began within a second of a schema change of "
                                                + table.name(),
                                        "insert the parent beforehand"))
                        .waived("if this side knows the parent"));
    }

    private void addChild(SqlCatalog.Reference from) {
        String cause = "foreign key " + from.key().name();
        if (!table.hasCells())
            needs.add(
                    ALL_REPLICAS.because(
                            "deleting from "
                                    + table.name()
                                    + " or changing its key needs all replicas of "
                                    + from.child().name()
                                    + ", because of "
                                    + cause,
                            MARK_INSTEAD));
        else if (write.operation() == WriteOperation.UPDATE)
            addChange(REFUSED, from.key().parentColumns(), cause);
        else if (CellConstraints.marksParents(from.child(), from.key(), table))
            needs.add(
                    ALL_REPLICAS.because(
                            "deleting from "
                                    + table.name()
                                    + " needs all replicas of "
                                    + from.child().name()
                                    + ", because of "
                                    + cause,
                            MARK_INSTEAD));
    }

    private static NodeNeed need(
            NodeNeed.Level level, String operation, String cause, String remedy) {
        return level.because(
                operation
                        + (level == REFUSED ? " is " : " ")
                        + level.words
                        + ", because of "
                        + cause,
                remedy);
    }
}
