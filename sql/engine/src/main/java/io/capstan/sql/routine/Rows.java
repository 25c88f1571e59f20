package io.capstan.sql.routine;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Questions about the rows that variables hold and functions return.
public final class Rows {
    private Rows() {}

    public static int fieldIndex(String variable, SqlType row, String field) {
        if (row.equals(SqlType.RECORD))
            throw SqlErrors.of(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "record \"%s\" is not assigned yet",
                            variable)
                    .withDetail(
                            "The tuple structure of a not-yet-assigned record is indeterminate.");
        for (int i = 0; i < row.fields().size(); i++)
            if (row.fields().get(i).name().equals(field)) return i;
        throw SqlErrors.of(
                SqlState.UNDEFINED_COLUMN, "record \"%s\" has no field \"%s\"", variable, field);
    }

    /// Fails with `message` unless both have columns of the same types.
    public static void requireSameTypes(
            List<SqlType.Field> returned, List<SqlType.Field> expected, String message) {
        for (int i = 0; i < Math.min(returned.size(), expected.size()); i++) {
            SqlType given = returned.get(i).type();
            SqlType wanted = expected.get(i).type();
            if (given.oid() != wanted.oid()
                    || (wanted.typmod() != SqlType.NO_TYPMOD && given.typmod() != wanted.typmod()))
                throw new SqlException(SqlState.DATATYPE_MISMATCH, message)
                        .withDetail(
                                SqlErrors.format(
                                        "Returned type %s does not match expected type %s in column %s.",
                                        shown(given), shown(wanted), i + 1));
        }
        if (returned.size() != expected.size())
            throw new SqlException(SqlState.DATATYPE_MISMATCH, message)
                    .withDetail(
                            SqlErrors.format(
                                    "Number of returned columns (%s) does not match expected column count (%s).",
                                    returned.size(), expected.size()));
    }

    private static String shown(SqlType type) {
        return type.typmod() == SqlType.NO_TYPMOD ? type.displayName() : type.format();
    }

    /// The row with the names of the expected type, whose types it must have.
    @SuppressWarnings("ReferenceEquality") // A trigger's NEW is passed on without a comparison.
    public static RecordValue as(RecordValue row, SqlType expected, String message) {
        if (row.fields() == expected.fields() || expected.fields().isEmpty()) return row;
        requireSameTypes(row.fields(), expected.fields(), message);
        return new RecordValue(expected.fields(), row.values());
    }
}
