package io.capstan.sql.ddl;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts a column, and notes for replication slots if that changes a key of a published table.
///
/// A slot matches the rows before and after a rewrite by the text of their
/// [key][PublishedTable#keepsKey]. The types do not tell whether that text lasts: it does with
/// `USING id::bigint`, but not with `USING id + 1000`.
final class KeyConversion implements StorageUpdate.ValueSource {
    /// The categories of types whose text depends on the settings of the session that prints it.
    private static final List<Character> DATES_AND_INTERVALS = List.of('D', 'T');

    private final SchemaEdit edit;
    private final TableDefinition table;
    private final TableColumn column;
    private final SqlType type;
    private final StorageUpdate.ValueSource conversion;
    private final boolean isPublishedKey;
    private boolean changesKey;

    KeyConversion(
            SchemaEdit edit,
            TableDefinition table,
            TableColumn column,
            SqlType type,
            StorageUpdate.ValueSource conversion) {
        this.edit = edit;
        this.table = table;
        this.column = column;
        this.type = type;
        this.conversion = conversion;
        SqlCatalog committed = edit.context().transaction().schema().committed();
        isPublishedKey =
                committed.object(TableDefinition.class, table.oid()).stream()
                        .filter(old -> !Publication.including(committed, old).isEmpty())
                        .flatMap(old -> old.indexes().stream())
                        .anyMatch(index -> index.isUnique() && index.uses(column.number()));
    }

    void rewrite() {
        new StorageUpdate(edit, new StorageUpdate.Recomputation(table.oid(), column.number(), this))
                .run();
        if (!changesKey) return;
        new PublicationUpkeep(edit)
                .note(
                        ObjectProperty.CONVERTED_KEYS,
                        table,
                        PublishedTable.withConversion(
                                edit.catalog(), table.oid(), column.number()));
    }

    @Override
    public @Nullable Object compute(@Nullable Object[] oldRow) {
        Object value = conversion.compute(oldRow);
        if (isPublishedKey && !changesKey)
            changesKey = !printsAlike(oldRow[table.position(column.number())], value);
        return value;
    }

    private boolean printsAlike(@Nullable Object old, @Nullable Object value) {
        Object earlier = LargeValue.load(old);
        Object later = LargeValue.load(value);
        return earlier != null
                && later != null
                && !dependsOnSettings()
                && print(column.type(), earlier).equals(print(type, later));
    }

    private boolean dependsOnSettings() {
        return !column.type().base().is(type.base())
                && Stream.of(column.type(), type)
                        .anyMatch(each -> DATES_AND_INTERVALS.contains(each.category()));
    }

    private Bytes print(SqlType ofValue, Object value) {
        return TextFormat.encode(ofValue, value, edit.context().functions());
    }
}
