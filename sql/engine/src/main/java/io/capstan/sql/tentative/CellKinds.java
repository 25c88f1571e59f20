package io.capstan.sql.tentative;

import io.capstan.sql.layout.SequenceGaps;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tells where each value of one changed row comes from.
///
/// @param numbers by column, those that SET gave the row before its triggers ran
record CellKinds(
        SqlCatalog catalog,
        TableDefinition table,
        List<String> stamps,
        Map<String, SetNumber> numbers) {
    /// As a [ValueText], of any type.
    private static final Pattern UUID =
            Pattern.compile("'?\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}'?");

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

    /// A part of a longer key refers to some other row, unless the column has a sequence. So may a
    /// unique column without a default.
    boolean isGeneratedKey(TableColumn column, String value) {
        List<Integer> alone = List.of(column.number());
        boolean isPrimary =
                table.primaryKey().filter(key -> key.columns().equals(alone)).isPresent();
        if (isNumber(column))
            return (isPrimary || hasSequence(column)) && !isReference(column) && isFromGap(value);
        boolean hasDefault = column.defaultValue() instanceof ColumnDefault.Value;
        if (!UUID.matcher(value).matches())
            return isPrimary && hasDefault && column.type().base().isText();
        return isPrimary
                || (hasDefault
                        && table.indexes().stream()
                                .anyMatch(key ->
                                        key.isDeclaredUnique() && key.columns().equals(alone)));
    }

    private static boolean hasSequence(TableColumn column) {
        return column.defaultValue() instanceof ColumnDefault.Identity
                || (column.defaultValue() instanceof ColumnDefault.Value value
                        && value.sequenceOid() != 0);
    }

    /// The client may have drawn it in an earlier transaction, from a sequence that the table does
    /// not name.
    private boolean isFromGap(String value) {
        try {
            long number = Long.parseLong(value);
            return catalog.objects(SequenceDefinition.class).stream()
                    .anyMatch(
                            each -> new SequenceGaps(each.options()).endAround(number).isPresent());
        } catch (NumberFormatException _) {
            return false;
        }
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
