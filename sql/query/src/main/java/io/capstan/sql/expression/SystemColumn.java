package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `ctid` or `tableoid`, computed from the values of a row. The first operand is a part of its
/// primary key, and so is NULL only where an outer join has found no row.
public record SystemColumn(
        String sql,
        SqlType type,
        List<Expression> operands,
        Function<@Nullable Object[], Object> ofKey)
        implements Expression {
    @Override
    public @Nullable Object evaluate(Execution execution) {
        @Nullable Object[] key = new Object[operands.size()];
        for (int i = 0; i < key.length; i++)
            key[i] = Expressions.evaluateWithoutLoading(operands.get(i), execution);
        return key[0] == null ? null : ofKey.apply(key);
    }

    @Override
    public Object attributes() {
        return sql;
    }
}
