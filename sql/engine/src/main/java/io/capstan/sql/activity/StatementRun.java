package io.capstan.sql.activity;

import java.util.function.Supplier;

/// One run of a statement that has completed.
///
/// @param query gives the text without constants, which takes long and is rarely needed
public record StatementRun(
        StatementKey key, Kind kind, Supplier<String> query, long micros, long rows) {
    /// What the metrics tell apart.
    public enum Kind {
        SELECT,
        INSERT,
        UPDATE,
        DELETE,
        COMMIT,
        ROLLBACK,
        OTHER
    }
}
