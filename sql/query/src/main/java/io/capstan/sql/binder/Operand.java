package io.capstan.sql.binder;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// A bound expression and where it starts in the statement, for errors about its type.
public record Operand(Expression value, int position) {
    public SqlType type() {
        return value.type();
    }

    public Operand with(Expression newValue) {
        return new Operand(newValue, position);
    }

    public static List<SqlType> types(List<Operand> operands) {
        return operands.stream().map(Operand::type).toList();
    }
}
