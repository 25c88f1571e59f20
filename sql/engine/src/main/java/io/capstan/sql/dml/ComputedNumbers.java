package io.capstan.sql.dml;

import io.capstan.sql.binder.Assignments;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.ExplainDescription;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Let;
import io.capstan.sql.expression.SlotValue;
import java.util.ArrayList;
import java.util.List;

/// Finds the numbers that SET has computed from rows, for the row that `execution` has just
/// evaluated. A replay of a tentative transaction computes them anew.
///
/// They are arithmetic on the column itself, as in `n = n + 1`, and aggregates of tables, as in `n
/// = (SELECT count(*) …)`. A number that is merely looked up, or chosen by CASE, is none.
record ComputedNumbers(Assignments assignments, Execution execution) {
    private static final List<String> ARITHMETIC = List.of("+", "-", "*", "/");

    List<Integer> positionsIn(Destination destination) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < assignments.columns().size(); i++) {
            int position = assignments.columns().get(i);
            if (destination.column(position).orElseThrow().type().base().category() == 'N'
                    && isComputed(
                            assignments.values().get(i), assignments.slots().get(position), false))
                positions.add(position);
        }
        return positions;
    }

    /// The column's own slot counts only as an operand of arithmetic.
    private boolean isComputed(Expression value, int ownSlot, boolean isOperand) {
        return switch (value) {
            case Conversion cast -> isComputed(cast.operand(), ownSlot, isOperand);
            case CachedExpression cached -> isComputed(cached.operand(), ownSlot, isOperand);
            case Let let -> isComputed(let.body(), ownSlot, isOperand);
            case Conditional.Case choice -> isComputed(chosen(choice), ownSlot, isOperand);
            case Conditional.Coalesce _ -> {
                for (Expression operand : value.operands()) {
                    if (isComputed(operand, ownSlot, isOperand)) yield true;
                    if (operand.evaluate(execution) != null) break;
                }
                yield false;
            }
            case Call call ->
                    ARITHMETIC.contains(call.function().definition().name())
                            && call.operands().stream()
                                    .anyMatch(operand -> isComputed(operand, ownSlot, true));
            case Subquery subquery -> isAggregate(subquery.root());
            case SlotValue old when old.slot() == ownSlot -> isOperand;
            default -> isFromAggregateRow(value);
        };
    }

    private Expression chosen(Conditional.Case choice) {
        for (int i = 0; i < choice.conditions().size(); i++)
            if (choice.conditions().get(i).holds(execution)) return choice.results().get(i);
        return choice.otherwise();
    }

    /// As in `(n, total) = (SELECT count(*), sum(price) …)`.
    private boolean isFromAggregateRow(Expression value) {
        for (Compute.Output row : assignments.subqueries())
            if (Expressions.slots(value).get(row.slot())) return isComputed(row.value(), -1, false);
        return false;
    }

    /// A query with groups has another title. It can give out their keys.
    private static boolean isAggregate(Operator operator) {
        ExplainDescription step = operator.describe();
        if (step.title().equals("Aggregate")) return readsTable(operator);
        return step.inputs().size() == 1 && isAggregate(step.inputs().getFirst());
    }

    private static boolean readsTable(Operator operator) {
        ExplainDescription step = operator.describe();
        return !step.tables().isEmpty()
                || step.inputs().stream().anyMatch(ComputedNumbers::readsTable);
    }
}
