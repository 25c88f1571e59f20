package io.capstan.sql.routine;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A trigger's transition table. Its rows are those of the firing whose statement is running.
record TransitionRelation(String name, SqlType rowType) implements VirtualTable {
    @Override
    public String schema() {
        return "";
    }

    /// No stored relation has a negative oid. A statement has at most two of these.
    @Override
    public int oid() {
        return name.hashCode() | Integer.MIN_VALUE;
    }

    @Override
    public List<Column> columns() {
        List<Column> columns = new ArrayList<>();
        for (SqlType.Field field : rowType.fields())
            columns.add(new Column(field.name(), field.type(), columns.size() + 1));
        return columns;
    }

    @Override
    public List<@Nullable Object[]> rows(StatementContext context) {
        return ((RoutineSession) context.functions().routines())
                .frame()
                .transitionRows(name)
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_TABLE, "relation \"%s\" does not exist", name));
    }
}
