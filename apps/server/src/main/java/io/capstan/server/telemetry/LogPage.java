package io.capstan.server.telemetry;

import io.capstan.json.JsonFields;
import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import io.capstan.json.MalformedJson;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A node's answer at `/logs`: all lines that it has after a cursor, and the cursor after them.
///
/// - `dropped`: how many lines after the cursor the node no longer has.
/// - `interrupted`: the cursor is from a run whose lines were not saved. Its last ones may be
///   missing, and `lines` begins with the oldest line that the node has.
public record LogPage(LogCursor next, long dropped, boolean interrupted, List<StampedLine> lines) {
    public String json() {
        return JsonOutput.STANDARD.print(
                new JsonObject()
                        .put("next", next)
                        .put("dropped", dropped)
                        .put("interrupted", interrupted)
                        .putEach("lines", lines, StampedLine::toJson));
    }

    /// Empty if the text is no such page.
    public static Optional<LogPage> parse(String json) {
        try {
            Map<String, Object> page = JsonFields.fields(json);
            List<StampedLine> lines =
                    JsonFields.objects(page, "lines").stream().map(StampedLine::parse).toList();
            return LogCursor.parse(JsonFields.text(page, "next"))
                    .map(next ->
                            new LogPage(
                                    next,
                                    JsonFields.number(page, "dropped"),
                                    JsonFields.text(page, "interrupted").equals("true"),
                                    lines));
        } catch (MalformedJson | IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
