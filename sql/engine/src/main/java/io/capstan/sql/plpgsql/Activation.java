package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.ResultSet;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One call of a PL/pgSQL function: its variables, where it is, and what it will return.
final class Activation extends Frame {
    /// FOUND has the first slot.
    static final Variable FOUND = new Variable("found", 0, SqlType.BOOL);

    private final String signature;
    final @Nullable ResultSet results;
    String place = "during function entry";
    @Nullable Object result;
    SqlType resultType = SqlType.UNKNOWN;
    long rowCount;

    /// The error whose handler is running.
    @Nullable SqlException handled;

    /// The latest error whose CONTEXT has the line of this call.
    @Nullable SqlException located;

    Activation(
            RoutineSession session,
            int slotCount,
            Specialization routine,
            @Nullable ResultSet results) {
        super(session, slotCount, routine.isReadOnly());
        this.signature = routine.signature();
        this.results = results;
        setFound(false);
    }

    void setFound(boolean found) {
        values()[FOUND.slot()] = found;
    }

    /// Sets ROW_COUNT and FOUND.
    void counted(long rows) {
        rowCount = rows;
        setFound(rows > 0);
    }

    String contextLine() {
        return ("PL/pgSQL function " + signature + " " + place).strip();
    }

    @Override
    public void describe(List<String> lines) {
        super.describe(lines);
        lines.add(contextLine());
    }

    boolean isOn(String setting, boolean unset) {
        String value = session().setting(setting);
        return (value == null || value.isEmpty())
                ? unset
                : (Boolean) TextFormat.parse(SqlType.BOOL, value, functions());
    }
}
