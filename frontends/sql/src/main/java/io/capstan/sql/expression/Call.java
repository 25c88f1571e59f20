package io.capstan.sql.expression;

import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A call of a scalar function or an operator. The operands have the types that it expects.
public record Call(ResolvedCall function, List<Expression> operands, Notation notation)
        implements Expression {
    /// How the call is written.
    public enum Notation {
        FUNCTION,
        OPERATOR,
        KEYWORD
    }

    public boolean isInfix(String symbol) {
        return operands.size() == 2 && function.name().equals(symbol);
    }

    @Override
    public SqlType type() {
        return function.resultType();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        return function.invoke(execution.functions(), Expressions.evaluate(operands, execution));
    }

    @Override
    public Object attributes() {
        return function.name();
    }

    @Override
    public Volatility volatility() {
        return function.volatility();
    }

    @Override
    public String sql() {
        String name = function.name();
        return switch (notation) {
            case FUNCTION -> Identifiers.quote(name) + "(" + Expressions.sql(operands, ", ") + ")";
            case OPERATOR ->
                    "("
                            + (operands.size() == 1 ? name + " " : "")
                            + Expressions.sql(operands, " " + name + " ")
                            + ")";
            case KEYWORD -> name.toUpperCase(Locale.ROOT);
        };
    }
}
