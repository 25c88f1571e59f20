package io.capstan.sql.dml;

import io.capstan.core.Bytes;
import io.capstan.sql.binder.Assignments;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The SET of UPDATE or ON CONFLICT.
final class SetClause {
    private final Assignments assignments;
    private final Destination destination;

    /// The numbers of the columns that an available table writes even if they seem to have their
    /// values.
    private final List<Integer> insisted;

    private final List<Integer> sets;

    SetClause(
            Destination destination,
            RowScope scope,
            List<Dml.Assignment> written,
            boolean isUpsert) {
        this.destination = destination;
        Relation base = destination.relation().base();
        List<Dml.Assignment> clauses =
                destination.relation().views().isEmpty()
                        ? written
                        : written.stream().map(clause -> inBase(clause, destination)).toList();
        this.assignments = scope.assignments(base, clauses);
        WritableTable table = destination.table();
        insisted =
                table != null && table.definition().hasCells()
                        ? insistedIn(table.definition(), isUpsert)
                        : List.of();
        sets =
                table != null && table.definition().hasCells()
                        ? MergedColumns.of(table.definition()).sets()
                        : List.of();
        for (Dml.Assignment clause : clauses) {
            if (clause.value() instanceof Expr.Default) continue;
            for (int position :
                    TargetColumns.positions(base, TargetColumns.wholeColumns(clause.columns()))) {
                TableColumn column = destination.column(position).orElse(null);
                if (column != null && TargetColumns.isGeneratedAlways(column))
                    throw TargetColumns.generatedAlways(
                            "column \"%s\" can only be updated to DEFAULT", column);
            }
        }
    }

    /// The row that is read may be stale, so an assignment counts. But an ORM sends all columns
    /// that it maps, and means only those that differ. An upsert means all, as its insert would.
    private List<Integer> insistedIn(TableDefinition table, boolean isUpsert) {
        List<Integer> key = table.primaryKey().orElseThrow().columns();
        List<Integer> assignable =
                table.columns().stream()
                        .filter(column ->
                                !key.contains(column.number())
                                        && !TargetColumns.isGeneratedAlways(column))
                        .map(TableColumn::number)
                        .toList();
        List<Integer> numbers = new ArrayList<>();
        int assigned = 0;
        for (int i = 0; i < columns().size(); i++) {
            int number = table.columns().get(columns().get(i)).number();
            if (!assignable.contains(number)) continue;
            assigned++;
            if (!readsItsColumn(i)) numbers.add(number);
        }
        boolean sendsWholeRow =
                assigned == 2
                        ? assignable.size() == 2
                        : assigned > 2 && 2 * assigned > assignable.size();
        return sendsWholeRow && !isUpsert ? List.of() : numbers;
    }

    private boolean readsItsColumn(int assignment) {
        return new RowExpression(assignments.values().get(assignment), assignments.slots())
                .columns()
                .contains(columns().get(assignment));
    }

    /// The positions of the columns whose new values may depend on their old ones. A subquery hides
    /// what it reads.
    List<Integer> relativeColumns() {
        return IntStream.range(0, columns().size())
                .filter(i -> readsItsColumn(i) || !assignments.subqueries().isEmpty())
                .mapToObj(columns()::get)
                .toList();
    }

    private List<RowEdit.CellName> insistedCells(TableDefinition table, @Nullable Object[] row) {
        List<RowEdit.CellName> cells = new ArrayList<>();
        for (int column : insisted) cells.add(new RowEdit.CellName(column, Bytes.EMPTY));
        for (int set : sets)
            if (columns().contains(table.position(set)))
                cells.addAll(RowCells.repeatedMembers(table.column(set), row[table.position(set)]));
        return cells;
    }

    private static Dml.Assignment inBase(Dml.Assignment clause, Destination destination) {
        return new Dml.Assignment(
                clause.columns().stream().map(destination::baseName).toList(), clause.value());
    }

    /// The positions of the assigned columns.
    List<Integer> columns() {
        return assignments.columns();
    }

    /// The new row. `input` starts with the old row, followed by what else the clause can name.
    @Nullable Object[] apply(Execution execution, @Nullable Object[] input, RowChanges changes) {
        @Nullable Object[] values = assignments.evaluate(execution, input);
        @Nullable Object[] row = Arrays.copyOf(input, destination.width());
        for (int i = 0; i < values.length; i++) row[assignments.columns().get(i)] = values[i];
        WritableTable table = destination.table();
        List<RowEdit.CellName> cells =
                table == null || !table.definition().hasCells()
                        ? List.of()
                        : insistedCells(table.definition(), row);
        destination.complete(row, changes, execution);
        if (table != null && !cells.isEmpty())
            ((WriteContext) execution.context())
                    .transaction()
                    .availableWrites()
                    .insistOn(table.definition(), table.stored().keyOf(input), cells);
        return row;
    }

    boolean isReplayable() {
        return assignments.subqueries().isEmpty() && Replay.allowsAll(assignments.values());
    }
}
