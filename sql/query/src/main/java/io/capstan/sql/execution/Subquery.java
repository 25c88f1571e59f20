package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A query inside an expression. It runs when the expression is evaluated, unless it knows the
/// result for these outer values; the binder wraps an uncorrelated one in a [CachedExpression].
///
/// @param number identifies the subquery in its statement
/// @param operands the outer columns that the query reads, and what its rows are compared with
public record Subquery(
        int number,
        Kind kind,
        Operator root,
        Expression output,
        List<Expression> operands,
        Volatility volatility,
        int memorySlot,
        int resultsSlot)
        implements Expression {
    /// How the `output` of the rows becomes one value. For ANY and ALL, it is the comparison.
    public enum Kind {
        SCALAR,
        EXISTS,
        ARRAY,
        /// An array of any size, which only a comparison with ANY or ALL reads.
        CANDIDATES,
        ANY,
        ALL
    }

    @Override
    public SqlType type() {
        return (kind == Kind.ARRAY || kind == Kind.CANDIDATES) && !output.type().isArray()
                ? output.type().array()
                : output.type();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        Object outer = execution.subquerySettings();
        execution.setSubquerySettings(execution.functions().settingsState());
        Object result = recallOrRun(execution);
        execution.setSubquerySettings(outer);
        return result;
    }

    private @Nullable Object recallOrRun(Execution execution) {
        if (operands.isEmpty() || volatility == Volatility.VOLATILE) return run(execution);
        for (Expression operand : operands) {
            if (!(operand instanceof SlotValue)) return run(execution);
        }
        SubqueryResults results =
                execution.get(resultsSlot) instanceof SubqueryResults earlier
                        ? earlier
                        : new SubqueryResults(execution.memory().newShare());
        execution.set(resultsSlot, results);
        results.follow(execution.subquerySettings());
        return results.get(Expressions.evaluate(operands, execution), () -> run(execution));
    }

    private @Nullable Object run(Execution execution) {
        return switch (kind) {
            case SCALAR -> onlyValue(execution);
            case EXISTS -> root.open(execution, 1).next();
            case ARRAY, CANDIDATES -> allValues(execution);
            case ANY -> search(true, execution);
            case ALL -> search(false, execution);
        };
    }

    private @Nullable Object onlyValue(Execution execution) {
        Cursor rows = root.open(execution, 2);
        if (!rows.next()) {
            return null;
        }
        Object value = output.evaluate(execution);
        execution.renewMemory(memorySlot).adjust(Values.sizeBytes(value));
        if (rows.next()) {
            throw new SqlException(
                    SqlState.CARDINALITY_VIOLATION,
                    "more than one row returned by a subquery used as an expression");
        }
        return value;
    }

    private ArrayValue allValues(Execution execution) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        List<@Nullable Object> values = new ArrayList<>();
        Cursor rows = root.open(execution, Operator.ALL_ROWS);
        while (rows.next()) {
            values.add(output.evaluate(execution));
            memory.adjust(Long.BYTES + Values.sizeBytes(values.getLast()));
            if (kind == Kind.CANDIDATES
                    && isTooLarge(values.size(), memory)
                    && execution.context().memory().canSpill())
                return spill(values, rows, execution);
        }
        if (output.type().isArray() && values.contains(null)) {
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
        }
        return Composite.NewArray.of(values, output.type().isArray());
    }

    /// A cast and a hash set of the values need up to three times as much again.
    private static boolean isTooLarge(int count, MemoryBudget memory) {
        return count == ValueLimits.MAX_ARRAY_ELEMENTS
                || 3 * memory.reservedBytes()
                        > Math.min(ValueLimits.MAX_HEAP_BYTES, memory.freeBytes());
    }

    private ArrayValue spill(List<@Nullable Object> first, Cursor rest, Execution execution) {
        var all = new SubqueryElements(execution.renewMemory(memorySlot), execution);
        all.addAll(first);
        first.clear();
        while (rest.next()) all.add(output.evaluate(execution));
        return new ArrayValue(List.of(new ArrayValue.Dimension(1, all.size())), all);
    }

    private @Nullable Boolean search(boolean decisive, Execution execution) {
        boolean sawNull = false;
        Cursor rows = root.open(execution, Operator.ALL_ROWS);
        while (rows.next()) {
            if (!(output.evaluate(execution) instanceof Boolean result)) {
                sawNull = true;
            } else if (result == decisive) {
                return decisive;
            }
        }
        return sawNull ? null : !decisive;
    }

    @Override
    public Object attributes() {
        return number;
    }

    @Override
    public String sql() {
        return "(SubPlan " + number + ")";
    }
}
