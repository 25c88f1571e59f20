package io.capstan.cql.error;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// Ends a request with an error for its client. It never leaves the gateway.
public final class CqlException extends RuntimeException {
    private final ErrorKind kind;
    private final String text;
    private final transient Bytes details;

    /// `details` follow the message in the error's frame; their form depends on the kind.
    public CqlException(ErrorKind kind, String text, Bytes details) {
        super(text, null, false, false);
        this.kind = kind;
        this.text = text;
        this.details = details;
    }

    public CqlException(ErrorKind kind, String text) {
        this(kind, text, Bytes.EMPTY);
    }

    /// Each `{}` in the message stands for the next argument.
    public static CqlException invalid(String message, @Nullable Object... arguments) {
        return new CqlException(ErrorKind.INVALID, fill(message, arguments));
    }

    /// Throws [#invalid] unless the condition holds.
    public static void check(boolean condition, String message, @Nullable Object... arguments) {
        if (!condition) throw invalid(message, arguments);
    }

    public static CqlException syntax(String message, @Nullable Object... arguments) {
        return new CqlException(ErrorKind.SYNTAX, fill(message, arguments));
    }

    public static CqlException configuration(String message, @Nullable Object... arguments) {
        return new CqlException(ErrorKind.CONFIGURATION, fill(message, arguments));
    }

    public static CqlException protocol(String message, @Nullable Object... arguments) {
        return new CqlException(ErrorKind.PROTOCOL, fill(message, arguments));
    }

    /// Refuses something that Cassandra has and Capstan lacks.
    public static CqlException unsupported(String what) {
        return invalid("Capstan does not support {}", what);
    }

    private static String fill(String message, @Nullable Object... arguments) {
        var text = new StringBuilder();
        int from = 0;
        for (Object argument : arguments) {
            int at = message.indexOf("{}", from);
            if (at < 0) break;
            text.append(message, from, at).append(argument);
            from = at + 2;
        }
        return text.append(message, from, message.length()).toString();
    }

    public ErrorKind kind() {
        return kind;
    }

    public String text() {
        return text;
    }

    public Bytes details() {
        return details;
    }
}
