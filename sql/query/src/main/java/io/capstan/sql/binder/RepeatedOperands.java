package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Let;
import java.util.ArrayList;
import java.util.List;

/// Lets a construct such as BETWEEN use an operand several times. A small one is simply repeated,
/// so the planner still recognises columns. Any other is evaluated once, into a slot.
final class RepeatedOperands {
    /// Without this limit, nested constructs would grow exponentially.
    private static final int MAX_REPEATED_NODES = 24;

    /// A larger volatile operand of BETWEEN or IN fails with 54001.
    private static final int MAX_VOLATILE_NODES = 10_000;

    private final BindingState state;
    private final List<Compute.Output> variables = new ArrayList<>();

    RepeatedOperands(BindingState state) {
        this.state = state;
    }

    /// PostgreSQL copies the operands of BETWEEN and IN, so each comparison evaluates a volatile
    /// one.
    Operand copy(Operand operand) {
        if (!Expressions.isVolatile(operand.value())) return share(operand);
        if (size(operand.value()) > MAX_VOLATILE_NODES)
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "expression is too complex");
        return operand;
    }

    Operand share(Operand operand) {
        Expression value = operand.value();
        if (size(value) <= MAX_REPEATED_NODES && !Expressions.isVolatile(value)) {
            return operand;
        }
        int slot = state.slots.allocate();
        variables.add(new Compute.Output(value, slot));
        return operand.with(Let.variable(slot, value.type()));
    }

    /// Completes the expression that uses the shared operands.
    Expression around(Expression body) {
        Expression result = body;
        for (Compute.Output variable : variables.reversed()) {
            result = new Let(variable.slot(), variable.value(), result);
        }
        return result;
    }

    private static int size(Expression expression) {
        int size =
                expression instanceof Subquery && !expression.operands().isEmpty()
                        ? MAX_REPEATED_NODES
                        : 1;
        for (Expression operand : expression.operands()) {
            size += size(operand);
        }
        return size;
    }
}
