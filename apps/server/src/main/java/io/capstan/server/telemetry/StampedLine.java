package io.capstan.server.telemetry;

import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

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
        return JsonOutput.STANDARD.print(toJson());
    }

    JsonObject toJson() {
        // The time is a string, because many readers of JSON round numbers of this size.
        return line.toJson()
                .put("hybrid_time", Long.toString(stamp.hybridTime()))
                .put("sequence", stamp.sequence());
    }
}
