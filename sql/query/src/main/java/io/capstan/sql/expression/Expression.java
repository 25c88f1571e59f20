package io.capstan.sql.expression;

import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable expression whose names and types are resolved.
public interface Expression {
    SqlType type();

    /// The value for the rows that are now in the slots.
    @Nullable Object evaluate(Execution execution);

    /// The expression as EXPLAIN and the catalogs show it.
    String sql();

    default List<Expression> operands() {
        return List.of();
    }

    /// What distinguishes this node from another with the same class, type and operands.
    default @Nullable Object attributes() {
        return null;
    }

    /// The volatility of this node alone, without its operands.
    default Volatility volatility() {
        return Volatility.IMMUTABLE;
    }

    /// Adds the slots that the value depends on.
    default void addSlotsTo(BitSet slots) {
        operands().forEach(operand -> operand.addSlotsTo(slots));
    }

    /// Whether the value is true, and neither false nor null.
    default boolean holds(Execution execution) {
        return evaluate(execution) instanceof Boolean value && value;
    }
}
