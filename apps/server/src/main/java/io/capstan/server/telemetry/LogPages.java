package io.capstan.server.telemetry;

import io.capstan.kernel.trace.TraceStage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads a node's log for `/logs`. The log of one trace also has a `DEBUG` line for each stage that
/// the request reached here. Those come from the [TraceBuffer], so they never displace other lines.
record LogPages(String node, LogBuffer log, TraceBuffer traceBuffer) {
    static final String STAGE_EVENT = "capstan.request.stage";

    /// `trace`: empty for all lines.
    LogPage after(LogCursor cursor, String trace) {
        LogPage all = log.after(cursor);
        if (trace.isEmpty()) return all;
        Ring.Slice<TracePoint> points = traceBuffer.since(all.next().tracePoints());
        List<StampedLine> lines = new ArrayList<>(all.lines());
        lines.removeIf(line -> !line.line().trace().equals(trace));
        for (TracePoint point : points.items())
            if (point.trace().id().equals(trace)) lines.add(lineOf(point));
        lines.sort(StampedLine.CAUSAL_ORDER);
        return new LogPage(
                new LogCursor(all.next().incarnation(), all.next().lines(), points.next()),
                all.dropped() + points.missed(),
                all.interrupted(),
                lines);
    }

    private StampedLine lineOf(TracePoint point) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (!point.where().shard().isNone()) {
            fields.put("shard", point.where().shard().toString());
            fields.put("replica", point.where().replica().toString());
        }
        fields.put(LogEvent.TRACE, point.trace().id());
        return new StampedLine(
                point.stamp(),
                new LogLine(
                        Instant.EPOCH.plus(point.micros(), ChronoUnit.MICROS),
                        LogLine.Severity.DEBUG,
                        node,
                        "capstan." + node,
                        STAGE_EVENT,
                        (describe(point.stage()) + " " + point.detail()).strip(),
                        fields));
    }

    private static String describe(TraceStage stage) {
        return switch (stage) {
            case ROUTED -> "received the request:";
            case ASKED -> "asked";
            case TAKEN -> "began to serve";
            case ANNOUNCED -> "learned of the entry";
            case APPENDED -> "appended";
            case DURABLE -> "synced";
            case COMMITTED -> "committed";
            case APPLIED -> "applied";
            case ANSWERED -> "sent the outcome:";
            case HEARD -> "received the outcome from";
            case REPLIED -> "answered the client:";
        };
    }
}
