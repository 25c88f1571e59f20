package io.capstan.sql.expression;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row that results from `SET row.field = value`. A null row counts as one of NULLs.
public record FieldAssignment(Expression row, int index, Expression value) implements Expression {
    @Override
    public SqlType type() {
        return row.type();
    }

    @Override
    public Object evaluate(Execution execution) {
        List<SqlType.Field> fields = type().fields();
        @Nullable Object[] values =
                row.evaluate(execution) instanceof RecordValue old
                        ? old.values().toArray()
                        : new Object[fields.size()];
        values[index] = value.evaluate(execution);
        return new RecordValue(fields, Arrays.asList(values));
    }

    @Override
    public List<Expression> operands() {
        return List.of(row, value);
    }

    @Override
    public Object attributes() {
        return index;
    }

    @Override
    public String sql() {
        return row.sql()
                + "."
                + Identifiers.quote(type().fields().get(index).name())
                + " := "
                + value.sql();
    }
}
