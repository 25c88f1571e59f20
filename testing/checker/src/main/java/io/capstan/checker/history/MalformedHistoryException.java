package io.capstan.checker.history;

/// The input is not a valid history: what is wrong, where, and how to fix it.
///
/// It does not leave the module: the package `io` turns it into a result.
public final class MalformedHistoryException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedHistoryException(SourceLocation place, String problem) {
        super(place + ": " + problem);
    }

    /// A syntax error, found before an event was complete.
    public MalformedHistoryException(long line, long column, String problem) {
        super("line " + line + ", column " + column + ": " + problem);
    }

    /// The message; never null.
    public String diagnosis() {
        return String.valueOf(getMessage());
    }
}
