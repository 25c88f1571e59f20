package io.capstan.cli.help;

import io.capstan.json.JsonObject;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// Explains a SQLSTATE; in detail if a cluster gives it for other reasons than PostgreSQL does.
record SqlStateHelp(SqlState state, String meaning, String advice) {
    static Optional<SqlStateHelp> of(String code) {
        return Arrays.stream(SqlState.values())
                .filter(state -> state.code().equalsIgnoreCase(code))
                .findFirst()
                .map(SqlStateHelp::of);
    }

    private static SqlStateHelp of(SqlState state) {
        return switch (state) {
            case CANNOT_CONNECT_NOW ->
                    new SqlStateHelp(
                            state,
                            "the statement needs nodes or data that are out of reach; it had no effect",
                            "retry later, or through another node; capstan status shows what is away");
            case SERIALIZATION_FAILURE, DEADLOCK_DETECTED ->
                    new SqlStateHelp(
                            state,
                            "a conflict or deadlock with another transaction",
                            "repeat the whole transaction");
            case TRANSACTION_RESOLUTION_UNKNOWN ->
                    new SqlStateHelp(
                            state,
                            "the transaction may have committed",
                            "check before you repeat it; capstan txn show knows for ten minutes");
            default ->
                    new SqlStateHelp(
                            state,
                            state.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                            "see the error's message and hint");
        };
    }

    String page() {
        return state.code() + "  " + meaning + "\n  do      " + advice;
    }

    String json() {
        return new JsonObject()
                .put("code", state.code())
                .put("meaning", meaning)
                .put("do", advice)
                .toString();
    }
}
