package io.capstan.sql.error;

import org.jspecify.annotations.Nullable;

/// A message for the client that does not end the statement.
public record Notice(
        Severity severity,
        SqlState state,
        String message,
        @Nullable String detail,
        @Nullable String hint,
        String code) {
    public Notice(
            Severity severity,
            SqlState state,
            String message,
            @Nullable String detail,
            @Nullable String hint) {
        this(severity, state, message, detail, hint, state.code());
    }

    /// What RAISE reports below the level of an error. It takes any code.
    public static Notice of(Severity severity, SqlException report) {
        return new Notice(
                severity,
                report.state(),
                report.getMessage(),
                report.detail(),
                report.hint(),
                report.code());
    }

    /// How much attention the message deserves.
    public enum Severity {
        DEBUG,
        LOG,
        INFO,
        NOTICE,
        WARNING
    }

    public static Notice of(String message) {
        return of(SqlState.SUCCESSFUL_COMPLETION, message);
    }

    public static Notice of(SqlState state, String message) {
        return new Notice(Severity.NOTICE, state, message, null, null);
    }

    public static Notice warning(SqlState state, String message) {
        return new Notice(Severity.WARNING, state, message, null, null);
    }

    public Notice withDetail(String text) {
        return new Notice(severity, state, message, text, hint);
    }

    public Notice withHint(String text) {
        return new Notice(severity, state, message, detail, text);
    }
}
