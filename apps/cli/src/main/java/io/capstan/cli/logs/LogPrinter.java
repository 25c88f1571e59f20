package io.capstan.cli.logs;

import io.capstan.server.telemetry.LogLine;
import io.capstan.server.telemetry.StampedLine;
import java.io.PrintWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// Prints each log line as one line of text or JSON that cannot control the terminal.
record LogPrinter(PrintWriter out, boolean json) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// Prints the last `limit` lines, and flushes them. False if the output has been closed.
    boolean print(List<StampedLine> lines, int limit) {
        for (StampedLine line : lines.subList(Math.max(0, lines.size() - limit), lines.size()))
            out.println(LogLine.printable(json ? line.json() : text(line.line())));
        return !out.checkError();
    }

    private static String text(LogLine line) {
        return String.format(
                Locale.ROOT,
                "%s %-5s %s  %s",
                TIME.format(line.time()),
                line.severity(),
                line.node(),
                line.text());
    }
}
