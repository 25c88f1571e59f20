package io.capstan.sql.routine;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.RoutineDefinition;

/// The languages in which a routine can be written.
public final class RoutineLanguages {
    private RoutineLanguages() {}

    public static RoutineDefinition.Language find(String name) {
        return switch (name) {
            case "sql" -> RoutineDefinition.Language.SQL;
            case "plpgsql" -> RoutineDefinition.Language.PLPGSQL;
            case "c", "internal" ->
                    throw SqlException.unsupported("a function in language " + name);
            default ->
                    throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT, "language \"%s\" does not exist", name);
        };
    }
}
