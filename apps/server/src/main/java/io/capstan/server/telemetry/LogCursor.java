package io.capstan.server.telemetry;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How far a reader of `/logs` has come: the run of the node that answered last, and the numbers of
/// the next line and the next trace point. An `incarnation` is random, so that a node with a new or
/// a restored folder never takes another run's cursor for its own.
public record LogCursor(String incarnation, long lines, long tracePoints) {
    /// Before the first line of any node.
    public static final LogCursor START = new LogCursor("0", 0, 0);

    private static final Pattern FORM =
            Pattern.compile("([0-9a-f]{1,16})-([0-9]{1,18})-([0-9]{1,18})");

    public static Optional<LogCursor> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) return Optional.empty();
        return Optional.of(
                new LogCursor(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3))));
    }

    @Override
    public String toString() {
        return incarnation + "-" + lines + "-" + tracePoints;
    }
}
