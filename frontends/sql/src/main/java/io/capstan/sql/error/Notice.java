package io.capstan.sql.error;

import org.jspecify.annotations.Nullable;

/// A message for the client that does not end the statement.
public record Notice(
        Severity severity,
        SqlState state,
        String message,
        @Nullable String detail,
        @Nullable String hint) {
    /// How much attention the message deserves.
    public enum Severity {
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
