package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnUses.Action;
import io.capstan.sql.advice.ColumnUses.Ordering;
import io.capstan.sql.advice.ColumnUses.Value;
import io.capstan.sql.advice.ColumnUses.Write;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.LocalSequences;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the recorded statements that rely on one order of a table's writes: those that guard,
/// count or sort. Without locks they go wrong in a healthy network too.
public final class MergeRisks {
    /// A row for one statement.
    ///
    /// @param breaks false if the statement usually does no harm, which only its author knows
    public record Risk(Finding finding, boolean breaks) {}

    private static final String KEEP = "keep the table consistent";

    private final TableDefinition table;
    private final SqlCatalog catalog;
    private final List<RecordedUse> recorded;
    private final CellConstraints constraints;
    private final List<Integer> primaryKey;
    private final List<Risk> risks = new ArrayList<>();
    private String text = "";

    private MergeRisks(TableDefinition table, SqlCatalog catalog, List<RecordedUse> recorded) {
        this.table = table;
        this.catalog = catalog;
        this.recorded = recorded;
        constraints = CellConstraints.of(table);
        primaryKey = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
    }

    /// Takes the table as it would be, and the statements that use it.
    public static List<Risk> of(
            TableDefinition table, SqlCatalog catalog, List<RecordedUse> recorded) {
        var found = new MergeRisks(table, catalog, recorded);
        if (!table.storage().keyspace().transactional()) recorded.forEach(found::judge);
        return found.risks.stream().distinct().toList();
    }

    public static NodeNeed ofLock(TableDefinition table) {
        String what = "locking rows of " + table.name();
        String remedy = "leave out FOR UPDATE or FOR SHARE; use a counter or ON CONFLICT instead";
        return table.storage().keyspace().transactional()
                ? NodeNeed.Level.MAJORITY.because(what + " needs a majority", remedy)
                : NodeNeed.Level.REFUSED.because(what + " is refused", remedy);
    }

    private void judge(RecordedUse statement) {
        text = statement.text();
        ColumnUses uses = statement.uses();
        if (uses.lockedOids.contains(table.oid()))
            risks.add(new Risk(Finding.of(text, ofLock(table)), true));
        uses.orderings.forEach(this::judgeOrder);
        if (table.storage().keyspace().conditional()) return;
        for (Write write : uses.writes) {
            judgeAggregate(write);
            if (write.tableOid() != table.oid()) continue;
            switch (write.action()) {
                case INSERT, INSERT_IF_ABSENT -> judgeInsert(write);
                case UPDATE, UPSERT -> judgeUpdate(write);
                case DELETE -> judgeDelete(write);
            }
        }
        if (uses.soleOutput != null && uses.soleOutput.tableOid() == table.oid())
            judgeRead(uses.soleOutput.number());
    }

    private void judgeOrder(Ordering ordering) {
        if (ordering.column().tableOid() != table.oid()) return;
        int number = ordering.column().number();
        if (LocalSequences.fills(table, table.column(number), catalog))
            add(
                    !ordering.onlyBreaksTies(),
                    (ordering.onlyBreaksTies()
                                    ? "can order ties differently"
                                    : "can take an earlier row for a later one")
                            + ": it "
                            + ordering.how()
                            + " "
                            + name(number)
                            + ", and the values that different nodes generate are in no order",
                    "use a column with the time instead, or " + KEEP);
    }

    /// The counted table is at risk too, since its replica may lack rows.
    private void judgeAggregate(Write write) {
        boolean isTarget = write.tableOid() == table.oid();
        boolean isCounted = write.countedOids().contains(table.oid());
        if (!write.assigned().isEmpty()
                && !write.countedOids().isEmpty()
                && (isTarget || isCounted))
            add(
                    true,
                    "can store a wrong total: it aggregates the rows that one replica has, and nothing computes that again after a merge",
                    "add to a counter instead, or keep these tables consistent");
    }

    private void judgeInsert(Write write) {
        boolean readsTable =
                write.countedOids().contains(table.oid())
                        || (write.action() == Action.INSERT && !write.tested().isEmpty());
        if (readsTable)
            add(
                    constraints.uniqueKeys().isEmpty(),
                    "can decide twice alike: it inserts by what it reads in "
                            + table.name()
                            + ", where rows of other nodes arrive late",
                    "let a unique key decide, or " + KEEP);
        if (write.action() == Action.INSERT_IF_ABSENT && !constraints.ordersWrites())
            add(
                    write.returned() != null,
                    "can succeed twice: concurrent inserts of one key into "
                            + table.name()
                            + " both report their row",
                    KEEP + " if the application acts on that answer");
    }

    private void judgeUpdate(Write write) {
        for (int column : guards(write, table)) {
            if (constraints.claimed().contains(column)) continue;
            if (constraints.boundOf(column) == null)
                add(
                        true,
                        "can succeed twice: it tests "
                                + name(column)
                                + ", which it changes, and concurrent writers all pass that test",
                        KEEP);
            else
                add(
                        false,
                        "can pass its test and fail at its commit: it tests "
                                + name(column)
                                + ", of which only the lower bound is certain",
                        "handle the error 23514, and rely on no other limit");
        }
        write.assigned()
                .forEach((column, value) -> {
                    if (value != Value.OLD_VALUE || constraints.claimed().contains(column)) return;
                    if (write.returned() != null && write.returned().contains(column))
                        add(
                                true,
                                "can return one value twice: it returns "
                                        + name(column)
                                        + ", which it computes from the old value; a counter does not prevent that",
                                "take such numbers from a sequence, or " + KEEP);
                    else if (!MergedColumns.of(table).contains(column)
                            && !write.tested().contains(column))
                        add(
                                true,
                                "can lose an update: it computes "
                                        + name(column)
                                        + " from its old value",
                                "name the column in counters if it is a total, or in sets if it is an array; if it numbers things, "
                                        + KEEP);
                });
    }

    private void judgeDelete(Write write) {
        if (write.returned() != null && !constraints.ordersWrites())
            add(
                    true,
                    "can succeed twice: concurrent deletions from "
                            + table.name()
                            + " all return the row",
                    KEEP);
        if (primaryKey.isEmpty() || !write.fixed().containsAll(primaryKey)) return;
        for (int column : write.tested())
            if (!primaryKey.contains(column)
                    && !constraints.claimed().contains(column)
                    && isAssigned(column, _ -> true))
                add(
                        true,
                        "can delete a changed row: it tests "
                                + name(column)
                                + ", and wins over a concurrent update of it",
                        KEEP);
    }

    /// An application without RETURNING takes its next number in two statements.
    private void judgeRead(int column) {
        if (MergedColumns.of(table).counters().contains(column)
                && isAssigned(column, Value.OLD_VALUE::equals))
            add(
                    false,
                    "can read one value twice: concurrent writers of "
                            + name(column)
                            + " do not see each other's increments",
                    KEEP + " if the application takes its next number from there");
    }

    /// The columns that it both tests and changes. ORMs assign the key that they test its own
    /// value.
    static List<Integer> guards(Write write, TableDefinition table) {
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        return write.tested().stream()
                .filter(column -> write.assigned().containsKey(column) && !key.contains(column))
                .toList();
    }

    private boolean isAssigned(int column, Predicate<Value> how) {
        return recorded.stream()
                .flatMap(statement -> statement.uses().writesTo(table))
                .flatMap(write -> Stream.ofNullable(write.assigned().get(column)))
                .anyMatch(how);
    }

    private String name(int column) {
        return table.name() + "." + table.column(column).name();
    }

    private void add(boolean breaks, String finding, String remedy) {
        risks.add(new Risk(new Finding(Finding.Kind.STATEMENT, text, finding, remedy), breaks));
    }
}
