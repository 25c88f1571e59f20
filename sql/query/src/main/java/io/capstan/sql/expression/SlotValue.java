package io.capstan.sql.expression;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Reads a slot: a column, or a value that an operator has computed, such as an aggregate.
///
/// @param table the name of the column's table in the query; null for a computed value
/// @param name the name of the column, or the text of the computed value
/// @param position where the statement refers to it, for errors
public record SlotValue(int slot, SqlType type, @Nullable String table, String name, int position)
        implements Expression {
    public SlotValue at(int newPosition) {
        return new SlotValue(slot, type, table, name, newPosition);
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        return LargeValue.load(execution.get(slot));
    }

    @Override
    public void addSlotsTo(BitSet slots) {
        slots.set(slot);
    }

    @Override
    public Object attributes() {
        return slot;
    }

    @Override
    public String sql() {
        return table == null ? name : Identifiers.quote(name);
    }
}
