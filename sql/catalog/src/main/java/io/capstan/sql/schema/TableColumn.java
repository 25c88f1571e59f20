package io.capstan.sql.schema;

import io.capstan.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A column of a table or view.
///
/// @param number its `attnum`, from 1. A table does not reuse the number of a dropped column.
/// @param missingValue the value in rows that were written before the column was added
public record TableColumn(
        int number,
        String name,
        SqlType type,
        boolean notNull,
        ColumnDefault defaultValue,
        @Nullable Object missingValue) {
    /// A column that may be null and has no default.
    public static TableColumn of(int number, String name, SqlType type) {
        return new TableColumn(number, name, type, false, ColumnDefault.NONE, null);
    }

    public TableColumn withName(String newName) {
        return new TableColumn(number, newName, type, notNull, defaultValue, missingValue);
    }

    public TableColumn withType(SqlType newType) {
        return new TableColumn(number, name, newType, notNull, defaultValue, missingValue);
    }

    public TableColumn withNotNull(boolean required) {
        return new TableColumn(number, name, type, required, defaultValue, missingValue);
    }

    public TableColumn withDefault(ColumnDefault newDefault) {
        return new TableColumn(number, name, type, notNull, newDefault, missingValue);
    }

    public TableColumn withMissingValue(@Nullable Object value) {
        return new TableColumn(number, name, type, notNull, defaultValue, value);
    }
}
