package io.capstan.cli.trace;

import io.capstan.cli.common.TextTable;
import io.capstan.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The spans of one request on all nodes, ordered by start time. `silent`: the nodes that did not
/// report their spans.
public record TraceTimeline(String trace, List<NodeSpan> spans, List<String> silent) {
    private static final int BAR = 32;
    private static final double MICROS_A_MILLI = 1_000;

    public TraceTimeline {
        spans =
                spans.stream()
                        .sorted(
                                Comparator.comparingLong(NodeSpan::startMicros)
                                        .thenComparing(
                                                NodeSpan::tookMicros, Comparator.reverseOrder()))
                        .toList();
        silent = List.copyOf(silent);
    }

    public boolean isEmpty() {
        return spans.isEmpty();
    }

    /// One JSON object per span.
    public List<String> json() {
        return spans.stream().map(this::json).toList();
    }

    private String json(NodeSpan span) {
        return new JsonObject()
                .put("trace", trace)
                .put("node", span.node())
                .put("name", span.name())
                .put("place", span.place())
                .put("start_us", span.startMicros())
                .put("took_us", span.tookMicros())
                .put("ended", span.ended())
                .put("detail", span.detail())
                .toString();
    }

    /// For people: one line per span with a time bar, then the critical path of the answer.
    public List<String> lines() {
        long from = spans.getFirst().startMicros();
        long until = spans.stream().mapToLong(NodeSpan::endMicros).max().orElse(from);
        TextTable columns = new TextTable("at ms", "took ms", "node", "replica", "what", "");
        for (NodeSpan span : spans)
            columns.row(
                    millis(span.startMicros() - from),
                    millis(span.tookMicros()) + (span.ended() ? "" : "+"),
                    span.node(),
                    span.place(),
                    (span.name() + " " + span.detail()).strip(),
                    bar(span.startMicros() - from, span.tookMicros(), until - from));
        List<String> lines = new ArrayList<>();
        lines.add("trace " + trace);
        lines.addAll(columns.lines());
        CriticalPath.of(spans).ifPresent(path -> lines.add(path.line()));
        return lines;
    }

    static String millis(long micros) {
        return String.format(Locale.ROOT, "%.3f", micros / MICROS_A_MILLI);
    }

    private static String bar(long start, long took, long whole) {
        long width = Math.max(1, whole);
        int from = (int) Math.min(BAR - 1, start * BAR / width);
        int length = (int) Math.max(1, Math.min(BAR - from, (took * BAR + width - 1) / width));
        return "|" + " ".repeat(from) + "=".repeat(length) + " ".repeat(BAR - from - length) + "|";
    }

    /// The consecutive steps that the client's answer waited for. Their times add up to the total.
    record CriticalPath(List<Segment> segments, long totalMicros) {
        /// One step of the path.
        record Segment(String name, long micros) {}

        /// Empty if the request has not ended, or if the spans of the replica that answered its
        /// last attempt are missing.
        static Optional<CriticalPath> of(List<NodeSpan> spans) {
            Optional<NodeSpan> request = last(spans, "request", "");
            Optional<NodeSpan> ask = request.flatMap(of -> last(spans, "ask", of.node()));
            Optional<NodeSpan> serve = ask.flatMap(of -> last(spans, "serve", of.detail()));
            Optional<NodeSpan> client = last(spans, NodeSpan.CLIENT, "");
            return serve.map(of -> of(spans, client, request.orElseThrow(), ask.orElseThrow(), of));
        }

        /// The last completed span of this name on this node (empty: on any node).
        private static Optional<NodeSpan> last(List<NodeSpan> spans, String name, String node) {
            return spans.stream()
                    .filter(NodeSpan::ended)
                    .filter(span -> span.name().equals(name))
                    .filter(span -> node.isEmpty() || span.node().equals(node))
                    .max(Comparator.comparingLong(NodeSpan::startMicros));
        }

        private static CriticalPath of(
                List<NodeSpan> spans,
                Optional<NodeSpan> client,
                NodeSpan request,
                NodeSpan ask,
                NodeSpan serve) {
            List<Segment> legs = new ArrayList<>();
            client.ifPresent(by ->
                    legs.add(new Segment("client", request.startMicros() - by.startMicros())));
            legs.add(new Segment("route", ask.startMicros() - request.startMicros()));
            legs.add(new Segment("to " + serve.node(), serve.startMicros() - ask.startMicros()));
            long done = serve.startMicros();
            for (NodeSpan span : spans) {
                boolean within =
                        span.node().equals(serve.node())
                                && span.place().equals(serve.place())
                                && !span.name().equals("serve")
                                && span.startMicros() >= serve.startMicros()
                                && span.endMicros() <= serve.endMicros();
                if (!within) continue;
                legs.add(new Segment(span.name(), span.endMicros() - done));
                done = span.endMicros();
            }
            String rest = done == serve.startMicros() ? "read" : "answer";
            legs.add(new Segment(rest, serve.endMicros() - done));
            legs.add(new Segment("back", ask.endMicros() - serve.endMicros()));
            legs.add(new Segment("reply", request.endMicros() - ask.endMicros()));
            client.ifPresent(
                    by -> legs.add(new Segment("client", by.endMicros() - request.endMicros())));
            return new CriticalPath(List.copyOf(legs), client.orElse(request).tookMicros());
        }

        String line() {
            StringBuilder line = new StringBuilder("path ");
            for (Segment leg : segments)
                line.append(' ')
                        .append(leg.name)
                        .append(' ')
                        .append(millis(leg.micros))
                        .append(',');
            line.setLength(line.length() - 1);
            return line.append(" = ").append(millis(totalMicros)).append(" ms").toString();
        }
    }
}
