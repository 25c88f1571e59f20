package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;

/// The array that results from `SET array[i] = value`. A null array counts as empty.
public record ElementAssignment(Expression array, List<Expression> subscripts, Expression value)
        implements Expression {
    @Override
    public SqlType type() {
        return array.type();
    }

    @Override
    public Object evaluate(Execution execution) {
        long[] at = evaluate(subscripts, execution);
        ArrayValue old =
                array.evaluate(execution) instanceof ArrayValue found ? found : ArrayValue.EMPTY;
        return old.with(at, value.evaluate(execution));
    }

    static long[] evaluate(List<Expression> subscripts, Execution execution) {
        long[] at = new long[subscripts.size()];
        for (int i = 0; i < at.length; i++) {
            if (!(subscripts.get(i).evaluate(execution) instanceof Long subscript)) {
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED,
                        "array subscript in assignment must not be null");
            }
            at[i] = subscript;
        }
        return at;
    }

    @Override
    public List<Expression> operands() {
        return Stream.concat(Stream.of(array, value), subscripts.stream()).toList();
    }

    @Override
    public String sql() {
        return array.sql() + "[" + Expressions.sql(subscripts, "][") + "] := " + value.sql();
    }
}
