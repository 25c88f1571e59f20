package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates `value` once into a slot that `body` reads several times, as in BETWEEN.
public record Let(int slot, Expression value, Expression body) implements Expression {
    /// Nesting doubles the text at each level. Beyond this length, the statement fails with 54001.
    private static final int MAX_TEXT_LENGTH = 1 << 20;

    /// What the body uses in place of the value.
    public static SlotValue variable(int slot, SqlType type) {
        return new SlotValue(slot, type, null, placeholder(slot), SqlException.NO_POSITION);
    }

    @Override
    public SqlType type() {
        return body.type();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        execution.set(slot, value.evaluate(execution));
        return body.evaluate(execution);
    }

    @Override
    public List<Expression> operands() {
        return List.of(value, body);
    }

    @Override
    public void addSlotsTo(BitSet slots) {
        Expression.super.addSlotsTo(slots);
        slots.clear(slot);
    }

    /// The text repeats the value, because defaults and checks are stored as text and parsed again.
    @Override
    public String sql() {
        String[] parts = body.sql().split(placeholder(slot), -1);
        String repeated = value.sql();
        if ((long) parts.length * repeated.length() > MAX_TEXT_LENGTH) {
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "expression is too complex");
        }
        return String.join(repeated, parts);
    }

    /// No SQL text contains a zero character.
    private static String placeholder(int slot) {
        return "\0" + slot + "\0";
    }
}
