package io.capstan.sql.routine;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;

/// A parameter or variable. One of the type `record` takes on the type of each row that it gets.
public record Variable(String name, int slot, SqlType type, boolean constant, boolean notNull) {
    public Variable(String name, int slot, SqlType type) {
        this(name, slot, type, false, false);
    }

    public boolean isRecord() {
        return type.kind() == TypeKind.RECORD
                && !type.isArray()
                && type.fields().isEmpty()
                && type.relationOid() == 0;
    }

    public boolean isRow() {
        return type.is(SqlType.RECORD);
    }
}
