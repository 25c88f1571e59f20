package io.capstan.server.telemetry;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/// A log line with its place in the causal order.
public record StampedLine(LogStamp stamp, LogLine line) {
    /// Puts causes before their effects. Wall clock times play no part in it.
    public static final Comparator<StampedLine> CAUSAL_ORDER =
            Comparator.<StampedLine>comparingLong(one -> one.stamp.hybridTime())
                    .thenComparing(one -> one.line.node())
                    .thenComparingLong(one -> one.stamp.sequence());

    static StampedLine parse(Map<String, Object> json) {
        Map<String, Object> rest = new LinkedHashMap<>(json);
        LogStamp stamp =
                new LogStamp(
                        Long.parseLong(LogLine.take(rest, "hybrid_time")),
                        Long.parseLong(LogLine.take(rest, "sequence")));
        return new StampedLine(stamp, LogLine.parse(rest));
    }

    public String json() {
        return LogLine.json(this::writeFields);
    }

    /// Writes the property `lines`.
    static void writeAll(List<StampedLine> lines, JsonGenerator out) {
        out.writeArrayPropertyStart("lines");
        for (StampedLine line : lines) {
            out.writeStartObject();
            line.writeFields(out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void writeFields(JsonGenerator out) {
        line.writeFields(out);
        // A string, because many readers of JSON round numbers of this size.
        out.writeStringProperty("hybrid_time", Long.toString(stamp.hybridTime()));
        out.writeNumberProperty("sequence", stamp.sequence());
    }
}
