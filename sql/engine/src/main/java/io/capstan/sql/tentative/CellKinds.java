package io.capstan.sql.tentative;

import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells where each value of one changed row comes from.
///
/// @param numbers by column, those that SET gave the row before its triggers ran
record CellKinds(TableDefinition table, List<String> stamps, Map<String, SetNumber> numbers) {
    /// @param formula by which SET has computed it from rows; empty if it has not
    record SetNumber(String value, String formula) {}

    String formulaOf(TableColumn column) {
        SetNumber set = numbers.get(column.name());
        return set == null ? "" : set.formula();
    }

    Cell.Kind of(TableColumn column, @Nullable String before, @Nullable String after) {
        if (PlainValues.isStamp(stamps, column)) return Cell.Kind.STAMP;
        if (before == null || after == null) return Cell.Kind.PLAIN;
        if (column.defaultValue() instanceof ColumnDefault.Generated) return Cell.Kind.GENERATED;
        if (!isNumber(column) || isUnique(table, column.number()) || isReference(column))
            return Cell.Kind.PLAIN;
        SetNumber set = numbers.getOrDefault(column.name(), new SetNumber(before, ""));
        if (!set.value().equals(after)) return Cell.Kind.TRIGGER_NUMBER;
        return set.formula().isEmpty() ? Cell.Kind.PLAIN : Cell.Kind.COUNTER;
    }

    static boolean isNumber(TableColumn column) {
        return column.type().base().category() == 'N';
    }

    /// Whether the column is part of a primary or other unique key, or of an exclusion constraint.
    static boolean isUnique(TableDefinition table, int number) {
        return table.indexes().stream()
                .anyMatch(index ->
                        (index.isDeclaredUnique() || index.isExclusion()) && index.uses(number));
    }

    private boolean isReference(TableColumn column) {
        return table.foreignKeys().stream()
                .anyMatch(key -> key.columns().contains(column.number()));
    }
}
