package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The expressions that choose one of their operands.
public sealed interface Conditional extends Expression {
    /// CASE, with one result for each condition.
    ///
    /// @param subject only for the text: in `CASE subject WHEN value`, each condition compares it
    record Case(
            List<Expression> conditions,
            List<Expression> results,
            Expression otherwise,
            SqlType type,
            @Nullable Expression subject)
            implements Conditional {
        public Case(
                List<Expression> conditions,
                List<Expression> results,
                Expression otherwise,
                SqlType type) {
            this(conditions, results, otherwise, type, null);
        }

        @Override
        public @Nullable Object evaluate(Execution execution) {
            for (int i = 0; i < conditions.size(); i++) {
                if (conditions.get(i).holds(execution)) {
                    return results.get(i).evaluate(execution);
                }
            }
            return otherwise.evaluate(execution);
        }

        @Override
        public List<Expression> operands() {
            List<Expression> operands = new ArrayList<>();
            for (int i = 0; i < conditions.size(); i++) {
                operands.add(conditions.get(i));
                operands.add(results.get(i));
            }
            operands.add(otherwise);
            return operands;
        }

        @Override
        public String sql() {
            Expression shown =
                    conditions.stream()
                                    .allMatch(
                                            each -> each instanceof Call call && call.isInfix("="))
                            ? subject
                            : null;
            var text = new StringBuilder(shown == null ? "CASE" : "CASE " + shown.sql());
            for (int i = 0; i < conditions.size(); i++) {
                Expression condition = conditions.get(i);
                text.append(" WHEN ")
                        .append((shown == null ? condition : condition.operands().getLast()).sql());
                text.append(" THEN ").append(results.get(i).sql());
            }
            return text + " ELSE " + otherwise.sql() + " END";
        }
    }

    /// COALESCE.
    record Coalesce(List<Expression> operands, SqlType type) implements Conditional {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            for (Expression operand : operands) {
                Object value = operand.evaluate(execution);
                if (value != null) {
                    return value;
                }
            }
            return null;
        }

        @Override
        public String sql() {
            return "COALESCE(" + Expressions.sql(operands, ", ") + ")";
        }
    }

    /// NULLIF of the operands of `equality`.
    record NullIf(Call equality) implements Conditional {
        @Override
        public SqlType type() {
            return operands().getFirst().type();
        }

        @Override
        public @Nullable Object evaluate(Execution execution) {
            @Nullable Object[] values = Expressions.evaluate(operands(), execution);
            // A user's operator that is not strict must not be asked about NULL.
            if (values[0] == null || values[1] == null) return values[0];
            Object equal = equality.function().invoke(execution.functions(), values);
            return Objects.equals(equal, true) ? null : values[0];
        }

        @Override
        public List<Expression> operands() {
            return equality.operands();
        }

        @Override
        public String sql() {
            return "NULLIF(" + Expressions.sql(operands(), ", ") + ")";
        }
    }

    /// GREATEST or LEAST, which ignore nulls.
    record Extreme(boolean greatest, List<Expression> operands, SqlType type)
            implements Conditional {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            Object best = null;
            for (Expression operand : operands) {
                Object value = operand.evaluate(execution);
                if (value != null && (best == null || isBetter(value, best))) {
                    best = value;
                }
            }
            return best;
        }

        private boolean isBetter(Object value, Object best) {
            int order = Values.compare(type, value, best);
            return greatest ? order > 0 : order < 0;
        }

        @Override
        public String attributes() {
            return greatest ? "GREATEST" : "LEAST";
        }

        @Override
        public String sql() {
            return attributes() + "(" + Expressions.sql(operands, ", ") + ")";
        }
    }
}
