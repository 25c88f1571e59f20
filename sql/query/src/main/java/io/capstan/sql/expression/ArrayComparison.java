package io.capstan.sql.expression;

import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SpilledElements;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `left operator ANY (array)`, or ALL. IN lists and most uncorrelated IN subqueries take this form
/// too, so one rule of the planner turns all of them into index lookups.
///
/// @param hashSlot where the elements are kept as a hash set; present only for `= ANY` and `<> ALL`
///   with an invariant array
public record ArrayComparison(
        ResolvedCall operator, Expression left, boolean all, Expression array, OptionalInt hashSlot)
        implements Expression {
    private record Elements(Set<@Nullable Object> keys, boolean hasNull) {}

    @Override
    public SqlType type() {
        return SqlType.BOOL;
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        Object value = left.evaluate(execution);
        if (!(array.evaluate(execution) instanceof ArrayValue candidates)) {
            return null;
        }
        if (candidates.elements().isEmpty()) {
            return all;
        }
        if (value == null && operator.isStrict()) {
            return null;
        }
        return (hashSlot.isPresent() && value != null)
                ? probe(value, candidates, execution)
                : compareEach(value, candidates, execution);
    }

    private @Nullable Boolean compareEach(
            @Nullable Object value, ArrayValue candidates, Execution execution) {
        boolean sawNull = false;
        for (Object candidate : candidates.elements()) {
            execution.step();
            if (!(operator.invoke(execution.functions(), value, candidate)
                    instanceof Boolean result)) {
                sawNull = true;
            } else if (result != all) {
                return result;
            }
        }
        return sawNull ? null : all;
    }

    private @Nullable Boolean probe(Object value, ArrayValue candidates, Execution execution) {
        if (candidates.elements() instanceof SpilledElements spilled) {
            if (spilled.has(operator.argumentTypes().getLast(), Values.hashKey(left.type(), value)))
                return !all;
            return spilled.hasNull() ? null : all;
        }
        Elements elements =
                execution.get(hashSlot.getAsInt()) instanceof Elements known
                        ? known
                        : hash(candidates, execution);
        if (elements.keys().contains(Values.hashKey(left.type(), value))) {
            return !all;
        }
        return elements.hasNull() ? null : all;
    }

    private Elements hash(ArrayValue candidates, Execution execution) {
        Set<@Nullable Object> keys = new LinkedHashSet<>();
        boolean hasNull = false;
        SqlType type = operator.argumentTypes().getLast();
        for (Object candidate : candidates.elements()) {
            execution.step();
            hasNull |= candidate == null;
            if (keys.add(Values.hashKey(type, candidate))) {
                execution.memory().reserve(new @Nullable Object[] {candidate});
            }
        }
        var elements = new Elements(keys, hasNull);
        execution.set(hashSlot.getAsInt(), elements);
        return elements;
    }

    @Override
    public List<Expression> operands() {
        return List.of(left, array);
    }

    @Override
    public String attributes() {
        return operator.name() + (all ? " ALL" : " ANY");
    }

    @Override
    public Volatility volatility() {
        return operator.volatility();
    }

    @Override
    public String sql() {
        return "("
                + left.sql()
                + " "
                + operator.operatorSql()
                + (all ? " ALL" : " ANY")
                + " ("
                + array.sql()
                + "))";
    }
}
