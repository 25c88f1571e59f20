package io.capstan.server.telemetry;

import io.capstan.json.JsonFields;
import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import io.capstan.json.MalformedJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The recent log lines of a node between an orderly stop and its next start.
///
/// `ends`: where each of the last runs ended, oldest first. The runs number their lines in one
/// sequence, so their cursors stay valid. The file is not synced; a damaged one is ignored.
record SavedLog(List<LogCursor> ends, List<StampedLine> lines) {
    private static final long FORMAT = 1;

    /// A greater file was not written by a node, and is ignored.
    private static final long MAX_FILE_BYTES = 4L * LogBuffer.MAX_BYTES;

    /// The number of the first line.
    long first() {
        return ends.getLast().lines() - lines.size();
    }

    void write(Path file) throws IOException {
        JsonObject saved =
                new JsonObject()
                        .put("format", FORMAT)
                        .putEach("runs", ends, end -> new JsonObject().put("end", end))
                        .putEach("lines", lines, StampedLine::toJson);
        Files.write(file, JsonOutput.STANDARD.print(saved).getBytes(StandardCharsets.UTF_8));
    }

    /// Reads and deletes the file: after a crash of the next run, its readers must not get these
    /// lines a second time.
    static Optional<SavedLog> take(Path file) {
        try {
            boolean fits = Files.size(file) <= MAX_FILE_BYTES;
            String json = fits ? Files.readString(file) : "{}";
            Files.delete(file);
            return parse(JsonFields.fields(json));
        } catch (IOException | MalformedJson | IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<SavedLog> parse(Map<String, Object> json) {
        if (JsonFields.number(json, "format") != FORMAT) return Optional.empty();
        SavedLog saved =
                new SavedLog(
                        JsonFields.objects(json, "runs").stream()
                                .flatMap(run ->
                                        LogCursor.parse(JsonFields.text(run, "end")).stream())
                                .toList(),
                        JsonFields.objects(json, "lines").stream()
                                .map(StampedLine::parse)
                                .toList());
        return saved.ends.isEmpty() || saved.first() < 0 ? Optional.empty() : Optional.of(saved);
    }
}
