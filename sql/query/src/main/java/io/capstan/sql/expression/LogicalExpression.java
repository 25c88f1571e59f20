package io.capstan.sql.expression;

import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The expressions of three-valued logic.
public sealed interface LogicalExpression extends Expression {
    @Override
    default SqlType type() {
        return SqlType.BOOL;
    }

    static Expression and(List<Expression> operands) {
        return operands.size() == 1 ? operands.getFirst() : new And(operands);
    }

    static Expression or(List<Expression> operands) {
        return operands.size() == 1 ? operands.getFirst() : new Or(operands);
    }

    private static @Nullable Boolean combine(
            List<Expression> operands, boolean decisive, Execution execution) {
        boolean sawNull = false;
        for (int i = 0; i < operands.size(); i++) {
            execution.step();
            if (!(operands.get(i).evaluate(execution) instanceof Boolean value)) {
                sawNull = true;
            } else if (value == decisive) {
                return decisive;
            }
        }
        return sawNull ? null : !decisive;
    }

    /// AND, which is true without operands.
    record And(List<Expression> operands) implements LogicalExpression {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            return combine(operands, false, execution);
        }

        @Override
        public String sql() {
            return "(" + Expressions.sql(operands, " AND ") + ")";
        }
    }

    /// OR.
    record Or(List<Expression> operands) implements LogicalExpression {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            return combine(execution.candidatesAmong(operands, true), true, execution);
        }

        @Override
        public boolean holds(Execution execution) {
            return Objects.equals(
                    combine(execution.candidatesAmong(operands, false), true, execution), true);
        }

        @Override
        public String sql() {
            return "(" + Expressions.sql(operands, " OR ") + ")";
        }
    }

    /// NOT.
    record Not(Expression operand) implements LogicalExpression {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            return operand.evaluate(execution) instanceof Boolean value ? !value : null;
        }

        @Override
        public List<Expression> operands() {
            return List.of(operand);
        }

        @Override
        public String sql() {
            return "(NOT " + operand.sql() + ")";
        }
    }

    /// `IS [NOT]` TRUE, FALSE or NULL. For a row, the test must hold for every field.
    record Is(Expression operand, @Nullable Boolean expected, boolean negated)
            implements LogicalExpression {
        @Override
        public Object evaluate(Execution execution) {
            Object value = Expressions.evaluateWithoutLoading(operand, execution);
            if (value instanceof LargeValue && operand.type().kind() == TypeKind.RECORD)
                value = LargeValue.load(value);
            if (value instanceof RecordValue row) {
                return row.values().stream().allMatch(field -> (field == null) != negated);
            }
            return Objects.equals(expected, value) != negated;
        }

        @Override
        public List<Expression> operands() {
            return List.of(operand);
        }

        @Override
        public String attributes() {
            return (negated ? "NOT " : "") + String.valueOf(expected).toUpperCase(Locale.ROOT);
        }

        @Override
        public String sql() {
            return "(" + operand.sql() + " IS " + attributes() + ")";
        }
    }

    /// IS DISTINCT FROM between the operands of `equality`.
    record IsDistinct(Call equality) implements LogicalExpression {
        @Override
        public Object evaluate(Execution execution) {
            @Nullable Object[] values = Expressions.evaluate(operands(), execution);
            if (values[0] == null || values[1] == null) {
                return values[0] != null || values[1] != null;
            }
            return Objects.equals(equality.function().invoke(execution.functions(), values), false);
        }

        @Override
        public List<Expression> operands() {
            return equality.operands();
        }

        @Override
        public String sql() {
            return "(" + Expressions.sql(operands(), " IS DISTINCT FROM ") + ")";
        }
    }
}
