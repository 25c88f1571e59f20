package io.capstan.sql.binder;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// A bound expression and where it starts in the statement, for errors about its type.
record Operand(Expression value, int position) {
    SqlType type() {
        return value.type();
    }

    Operand with(Expression newValue) {
        return new Operand(newValue, position);
    }

    static List<SqlType> types(List<Operand> operands) {
        return operands.stream().map(Operand::type).toList();
    }
}
