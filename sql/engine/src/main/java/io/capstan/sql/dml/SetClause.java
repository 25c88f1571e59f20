package io.capstan.sql.dml;

import io.capstan.sql.binder.Assignments;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The SET of UPDATE or ON CONFLICT.
final class SetClause {
    private final Assignments assignments;
    private final Destination destination;

    /// Null unless the table merges by column.
    private final @Nullable SetIntents intents;

    SetClause(
            Destination destination,
            RowScope scope,
            List<Dml.Assignment> written,
            SetIntents.Use use) {
        this.destination = destination;
        Relation base = destination.relation().base();
        List<Dml.Assignment> clauses =
                destination.relation().views().isEmpty()
                        ? written
                        : written.stream().map(clause -> inBase(clause, destination)).toList();
        this.assignments = scope.assignments(base, clauses);
        WritableTable table = destination.table();
        intents =
                table != null && table.definition().hasCells()
                        ? new SetIntents(table.definition(), assignments, use)
                        : null;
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

    /// For the insert that the statement makes in place of this update.
    List<Intent> intentsOfInsert() {
        return intents == null ? List.of() : intents.ofInsert();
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
        List<Intent> meant = intents == null ? List.of() : intents.ofUpdate(row, execution);
        WritableTable table = destination.table();
        if (table != null
                && execution.context() instanceof WriteContext context
                && context.isTraced()) {
            Map<Integer, String> computed =
                    new ComputedNumbers(assignments, destination, execution).formulas();
            List<Integer> plain = new ArrayList<>(columns());
            plain.removeAll(computed.keySet());
            destination.complete(row, changes, execution);
            context.assignValues(
                    table.stored(), input, row, plain, computed, givesWholeRow(table.definition()));
        }
        destination.complete(row, changes, execution);
        if (!meant.isEmpty()) SetIntents.announce(destination, input, meant, execution);
        return row;
    }

    /// ORMs leave out a few columns that never change, such as the time of creation.
    private boolean givesWholeRow(TableDefinition table) {
        int leftOut = 0;
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        for (int position = 0; position < table.columns().size(); position++) {
            TableColumn column = table.columns().get(position);
            if (!columns().contains(position)
                    && !key.contains(column.number())
                    && !TargetColumns.isGeneratedAlways(column)) leftOut++;
        }
        return leftOut <= table.columns().size() / 10
                && assignments.values().stream().allMatch(SetClause::isGiven);
    }

    private static boolean isGiven(Expression value) {
        return switch (value) {
            case Constant _, Parameter _, DateTimeLiteral _ -> true;
            case Conversion _, CachedExpression _, Composite.NewArray _ ->
                    value.operands().stream().allMatch(SetClause::isGiven);
            default -> false;
        };
    }

    boolean isReplayable() {
        return assignments.subqueries().isEmpty() && Replay.allowsAll(assignments.values());
    }

    Stream<TableWrite> write() {
        Map<Integer, TableWrite.Value> values = new TreeMap<>();
        for (int i = 0; i < columns().size(); i++) values.put(columns().get(i), valueOf(i));
        return destination.write(values);
    }

    private TableWrite.Value valueOf(int assignment) {
        Expression value = withoutCasts(assignments.values().get(assignment));
        if (!SetIntents.readsItsColumn(assignments, assignment))
            return Constant.DEFAULT.equals(value)
                    ? TableWrite.Value.DEFAULT
                    : TableWrite.Value.GIVEN;
        if (!(value instanceof Call call)
                || call.operands().size() != 2
                || !List.of("+", "-").contains(call.function().definition().name())
                || !(call.operands().getFirst() instanceof SlotValue old)
                || old.slot() != assignments.slots().get(columns().get(assignment)))
            return TableWrite.Value.COMPUTED;
        return call.function().definition().name().equals("+")
                        && call.operands().getLast() instanceof Constant(Number amount, SqlType _)
                        && amount.doubleValue() >= 0
                ? TableWrite.Value.INCREASED
                : TableWrite.Value.ADDED;
    }

    private static Expression withoutCasts(Expression value) {
        return value instanceof Conversion cast && cast.context() != CastContext.EXPLICIT
                ? withoutCasts(cast.operand())
                : value;
    }
}
