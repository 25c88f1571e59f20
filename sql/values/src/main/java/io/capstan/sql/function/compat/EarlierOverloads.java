package io.capstan.sql.function.compat;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.function.BiPredicate;

/// PostgreSQL finds some calls with only untyped arguments ambiguous. Capstan accepted them before
/// it had MAC addresses and geometric types.
public final class EarlierOverloads {
    private EarlierOverloads() {}

    /// The overload that was chosen then; else all.
    public static List<FunctionDefinition> chosenAmong(
            List<FunctionDefinition> ambiguous, BiPredicate<Signature, List<SqlType>> takes) {
        for (FunctionDefinition each : ambiguous) {
            List<SqlType> chosen =
                    switch (each.name()) {
                        case "pg_size_pretty" -> List.of(SqlType.INT8);
                        case "age" -> List.of(SqlType.TIMESTAMPTZ);
                        case "trunc" -> List.of(SqlType.FLOAT8);
                        case "?|" -> List.of(SqlType.JSONB, SqlType.TEXT.array());
                        default -> List.of();
                    };
            if (!chosen.isEmpty()
                    && takes.test(each.signature(), chosen)
                    && !(each.body() instanceof UserRoutine.Body)) return List.of(each);
        }
        return ambiguous;
    }
}
