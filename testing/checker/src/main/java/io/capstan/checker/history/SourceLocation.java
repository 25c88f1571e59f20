package io.capstan.checker.history;

/// The source location of an event: line and column, both from 1, and the number of the event from
/// 0. Line 0 means that the event has no source text.
public record SourceLocation(long line, long column, long event) {
    /// The location of an event without source text.
    public static SourceLocation withoutSource(long event) {
        return new SourceLocation(0, 0, event);
    }

    @Override
    public String toString() {
        if (line == 0) return "operation map " + event;
        return "line " + line + ", column " + column + " (operation map " + event + ")";
    }
}
