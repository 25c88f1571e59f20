package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates an invariant expression once per execution, when it is first needed.
public record CachedExpression(Expression operand, int stateSlot) implements Expression {
    private record Result(@Nullable Object value) {}

    @Override
    public SqlType type() {
        return operand.type();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        if (execution.get(stateSlot) instanceof Result result) {
            return result.value();
        }
        Object value = operand.evaluate(execution);
        execution.set(stateSlot, new Result(value));
        return value;
    }

    @Override
    public List<Expression> operands() {
        return List.of(operand);
    }

    @Override
    public String sql() {
        return operand.sql();
    }
}
