package io.capstan.server.telemetry;

import io.capstan.server.health.NodeReport;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/// A node's answer at `/logs`: all lines that it has after a cursor, and the cursor after them.
///
/// - `dropped`: how many lines after the cursor the node no longer has.
/// - `interrupted`: the cursor is from a run whose lines were not saved. Its last ones may be
///   missing, and `lines` begins with the oldest line that the node has.
public record LogPage(LogCursor next, long dropped, boolean interrupted, List<StampedLine> lines) {
    public String json() {
        return LogLine.json(out -> {
            out.writeStringProperty("next", next.toString());
            out.writeNumberProperty("dropped", dropped);
            out.writeBooleanProperty("interrupted", interrupted);
            StampedLine.writeAll(lines, out);
        });
    }

    /// Empty if the text is no such page.
    public static Optional<LogPage> parse(String json) {
        try {
            Map<String, Object> page = NodeReport.fields(json);
            List<StampedLine> lines =
                    NodeReport.objects(page, "lines").stream().map(StampedLine::parse).toList();
            return LogCursor.parse(NodeReport.text(page, "next"))
                    .map(next ->
                            new LogPage(
                                    next,
                                    NodeReport.number(page, "dropped"),
                                    NodeReport.text(page, "interrupted").equals("true"),
                                    lines));
        } catch (JacksonException | IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
