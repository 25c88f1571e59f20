package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A literal such as `'today'` or `'2030-01-01'::timestamptz`, whose value depends on the session.
///
/// Each execution reads it again, because plans are cached. Its SQL is the value that it had when
/// it was bound, so that a stored index or constraint means the same to every session.
public record DateTimeLiteral(Expression reading, Constant whenBound) implements Expression {
    @Override
    public SqlType type() {
        return reading.type();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        return reading.evaluate(execution);
    }

    @Override
    public List<Expression> operands() {
        return List.of(reading);
    }

    @Override
    public String sql() {
        return whenBound.sql();
    }
}
