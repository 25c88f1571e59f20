package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import org.jspecify.annotations.Nullable;

/// An expression whose value a statement needs in one type.
record TypedExpression(EmbeddedExpression expression, SqlType type, Converter converter) {
    TypedExpression(EmbeddedExpression expression, SqlType type) {
        this(expression, type, new Converter());
    }

    @Nullable Object evaluate(Activation call) {
        Object value = expression.evaluate(call);
        return converter.convert(value, expression.type(), type, call.functions());
    }

    boolean holds(Activation call) {
        return evaluate(call) instanceof Boolean truth && truth;
    }

    Object require(Activation call, String messageIfNull) {
        Object value = evaluate(call);
        if (value == null) throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, messageIfNull);
        return value;
    }

    /// The value of an expression of any type, as that type prints it.
    static @Nullable String printed(EmbeddedExpression expression, Activation call) {
        Object value = expression.evaluate(call);
        return value == null ? null : TextFormat.format(expression.type(), value, call.functions());
    }
}
