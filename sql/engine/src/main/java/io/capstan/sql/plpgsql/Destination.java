package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where INTO, FETCH or FOR puts a row: into one row variable, or column by column into a list.
record Destination(List<Target> targets, boolean takesWholeRow) {
    static Destination of(Variable record) {
        return new Destination(List.of(Target.of(record)), true);
    }

    /// A missing row counts as one of nulls.
    void assign(Activation call, @Nullable Object @Nullable [] row, SqlType rowType) {
        List<SqlType.Field> columns = rowType.fields();
        @Nullable Object[] values = row == null ? new Object[columns.size()] : row;
        if (takesWholeRow) {
            targets.getFirst()
                    .assign(call, new RecordValue(columns, Arrays.asList(values)), rowType);
            return;
        }
        for (int i = 0; i < targets.size(); i++) {
            if (i < values.length) targets.get(i).assign(call, values[i], columns.get(i).type());
            else targets.get(i).assign(call, null, SqlType.UNKNOWN);
        }
    }

    /// For an element of an array.
    void assignValue(Activation call, @Nullable Object value, SqlType type) {
        if (targets.size() == 1) targets.getFirst().assign(call, value, type);
        else if (value instanceof RecordValue row)
            assign(call, row.values().toArray(), SqlType.record(row.fields()));
        else if (value == null) assign(call, null, SqlType.RECORD);
        else
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "cannot assign non-composite value to a row variable");
    }
}
