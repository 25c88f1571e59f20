package io.capstan.sql.routine;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// `OLD.xmin` and the other system columns of a trigger's rows. They are no fields of these
/// records, so `NEW.*` leaves them out. A variable without a visible name holds their source.
public final class TriggerColumns {
    public static final String SOURCE = "\0";

    private TriggerColumns() {}

    /// Empty unless the reference means such a column.
    static Optional<Expression> find(
            VariableScope scope, VariableScope.Reference reference, SqlType rowType) {
        VariableScope.Reference source = scope.find(List.of(SOURCE));
        String record = reference.variable().name();
        if (source == null
                || reference.fields().size() != 1
                || reference.variable().slot() > source.variable().slot()
                || !List.of("old", "new").contains(record)) return Optional.empty();
        String column = reference.fields().getFirst();
        SqlType type =
                switch (column) {
                    case "xmin" -> SqlType.XID;
                    case "tableoid" -> SqlType.OID;
                    case "ctid" -> SqlType.TID;
                    default -> null;
                };
        if (type == null
                || rowType.fields().stream().anyMatch(field -> field.name().equals(column)))
            return Optional.empty();
        return Optional.of(
                new Value(
                        new Parameter(source.variable().slot() + 1, SqlType.VOID),
                        record,
                        column,
                        type));
    }

    /// `source` is no operand, since it has no value of SQL.
    private record Value(Parameter source, String row, String column, SqlType type)
            implements Expression {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            return source.evaluate(execution) instanceof TriggerCall.SystemValues values
                    ? values.get(row.equals("new"), column)
                    : null;
        }

        @Override
        public List<Expression> operands() {
            return List.of();
        }

        @Override
        public Volatility volatility() {
            return Volatility.STABLE;
        }

        @Override
        public Object attributes() {
            return sql();
        }

        @Override
        public String sql() {
            return row + "." + column;
        }
    }
}
