package io.capstan.sql.dml;

import io.capstan.sql.binder.Assignments;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Let;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [Intent]s of a SET on a table that merges by column.
final class SetIntents {
    /// The statement that has the clause.
    enum Use {
        UPDATE,
        ON_CONFLICT,
        MERGE
    }

    private final TableDefinition table;
    private final List<Intent> ofUpdate = new ArrayList<>();
    private final List<Intent> ofInsert = new ArrayList<>();
    private final List<TableColumn> sets = new ArrayList<>();

    /// A value that reads its column, though perhaps not for each row.
    private record Branching(Expression value, int slot, Intent assignment) {}

    private final List<Branching> branching = new ArrayList<>();

    SetIntents(TableDefinition table, Assignments assignments, Use use) {
        this.table = table;
        MergedColumns merged = MergedColumns.of(table);
        UpdateRule rule = UpdateRule.of(table);
        List<TableColumn> assigned =
                assignments.columns().stream().map(table.columns()::get).toList();
        // An upsert means all its values, as its insert would.
        boolean onlyChanges =
                use == Use.UPDATE
                        && rule.writesOnlyChanges(
                                countAssignable(assigned), countAssignable(table.columns()));
        if (use == Use.ON_CONFLICT) ofUpdate.add(Intent.ofRow(Intent.Kind.KEEPS_ROW));
        for (int i = 0; i < assigned.size(); i++) {
            int number = assigned.get(i).number();
            if (!isAssignable(assigned.get(i))) continue;
            if (merged.sets().contains(number)) sets.add(assigned.get(i));
            boolean takesDifference =
                    onlyChanges || (merged.contains(number) && rule != UpdateRule.ASSIGNED);
            Intent assignment =
                    Intent.of(
                            takesDifference ? Intent.Kind.ASSIGNS_IF_CHANGED : Intent.Kind.ASSIGNS,
                            number);
            if (readsItsColumn(assignments, i)) {
                ofInsert.add(Intent.of(Intent.Kind.COMPUTES_IF_PRESENT, number));
                if (hasBranches(assignments.values().get(i)))
                    branching.add(
                            new Branching(
                                    assignments.values().get(i),
                                    assignments.slots().get(assignments.columns().get(i)),
                                    assignment));
                continue;
            }
            ofUpdate.add(assignment);
            ofInsert.add(Intent.of(Intent.Kind.ASSIGNS, number));
        }
    }

    private int countAssignable(List<TableColumn> columns) {
        return (int) columns.stream().filter(this::isAssignable).count();
    }

    private boolean isAssignable(TableColumn column) {
        return !table.primaryKey().orElseThrow().columns().contains(column.number())
                && !TargetColumns.isGeneratedAlways(column);
    }

    static boolean readsItsColumn(Assignments assignments, int assignment) {
        BitSet read = Expressions.slots(assignments.values().get(assignment));
        for (Compute.Output subquery : assignments.subqueries())
            if (read.get(subquery.slot())) subquery.value().addSlotsTo(read);
        return read.get(assignments.slots().get(assignments.columns().get(assignment)));
    }

    private static boolean hasBranches(Expression value) {
        return !Expressions.isVolatile(value)
                && Expressions.anyMatch(value, Conditional.class::isInstance);
    }

    /// ORMs assign to several rows at once by `SET n = CASE WHEN id = 1 THEN 0 ELSE n END`. That
    /// does not read `n` in row 1.
    static boolean readsInThisRow(
            Expression value, Predicate<Expression> reads, Execution execution) {
        if (value instanceof Conditional.Case choice) {
            for (int i = 0; i < choice.conditions().size(); i++) {
                if (readsInThisRow(choice.conditions().get(i), reads, execution)) return true;
                if (choice.conditions().get(i).holds(execution))
                    return readsInThisRow(choice.results().get(i), reads, execution);
            }
            return readsInThisRow(choice.otherwise(), reads, execution);
        }
        if (!(value instanceof Conditional.Coalesce
                || value instanceof Conversion
                || value instanceof Let)) return reads.test(value);
        for (Expression operand : value.operands()) {
            if (readsInThisRow(operand, reads, execution)) return true;
            if (value instanceof Conditional.Coalesce && operand.evaluate(execution) != null) break;
        }
        return false;
    }

    /// Takes the new row before its sets are sorted, and the execution that has just computed it.
    List<Intent> ofUpdate(@Nullable Object[] row, Execution execution) {
        if (sets.isEmpty() && branching.isEmpty()) return ofUpdate;
        List<Intent> all = new ArrayList<>(ofUpdate);
        for (Branching each : branching)
            if (!readsInThisRow(
                    each.value(), part -> Expressions.slots(part).get(each.slot()), execution))
                all.add(each.assignment());
        for (TableColumn set : sets)
            all.addAll(RowCells.repeatedMembers(set, row[table.position(set.number())]));
        return all;
    }

    List<Intent> ofInsert() {
        return ofInsert;
    }

    /// For an insert that would have had `ofUpdates` if it had found its row. None for a table of
    /// another kind.
    static List<Intent> ofConditionalInsert(Destination destination, List<Intent> ofUpdates) {
        WritableTable table = destination.table();
        if (table == null || !table.definition().hasCells()) return List.of();
        return Stream.concat(
                        Stream.of(Intent.ofRow(Intent.Kind.INSERTS_IF_ABSENT)), ofUpdates.stream())
                .distinct()
                .toList();
    }

    /// Gives the intents to the next write of this row.
    static void announce(
            Destination destination,
            @Nullable Object[] row,
            List<Intent> intents,
            Execution execution) {
        WritableTable table = destination.table();
        if (table == null || intents.isEmpty()) return;
        AvailableWrites.of(((WriteContext) execution.context()).transaction())
                .announce(table.definition(), table.stored().keyOf(row), intents);
    }
}
