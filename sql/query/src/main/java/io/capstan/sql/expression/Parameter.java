package io.capstan.sql.expression;

import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// `$number`.
public record Parameter(int number, SqlType type) implements Expression {
    @Override
    public @Nullable Object evaluate(Execution execution) {
        return execution.parameter(number);
    }

    @Override
    public Object attributes() {
        return number;
    }

    @Override
    public Volatility volatility() {
        return Volatility.STABLE;
    }

    @Override
    public String sql() {
        return "$" + number;
    }
}
