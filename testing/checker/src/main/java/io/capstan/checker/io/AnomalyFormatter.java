package io.capstan.checker.io;

import io.capstan.checker.history.OperationHistory;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Formats an [AnomalyReport] as text and as JSON, in the manner of [VerdictFormatter].
public record AnomalyFormatter(
        OperationWorkload workload, OperationHistory history, AnomalyReport report) {

    /// The verdict in the first line, then the evidence, then the rest of the [#summary].
    public List<String> text() {
        List<String> lines = summary();
        lines.addAll(
                1,
                report.violations().stream()
                        .flatMap(anomaly -> anomaly.lines().stream())
                        .map(line -> "  " + line)
                        .toList());
        return lines;
    }

    /// The verdict, the names of the allowed anomalies, and the figures.
    public List<String> summary() {
        String extent =
                VerdictFormatter.counted(
                                history.operations().size(),
                                workload.hasSteps() ? "transaction" : "operation")
                        + VerdictFormatter.ignored(history.skippedEvents());
        List<String> lines =
                new ArrayList<>(
                        switch (report.verdict()) {
                            case Verdict.Valid _ ->
                                    List.of("valid: " + extent + ", " + report.guarantee());
                            case Verdict.Unknown(String reason) ->
                                    List.of(
                                            "unknown: " + reason,
                                            "  " + extent + "; no violation found");
                            case Verdict.Violated _ ->
                                    List.of(
                                            "violated: "
                                                    + String.join(", ", report.violationNames())
                                                    + " ("
                                                    + extent
                                                    + "; claimed: "
                                                    + report.guarantee()
                                                    + ")");
                        });
        if (!report.allowed().isEmpty())
            lines.add("  found, but allowed: " + String.join(", ", report.allowedNames()));
        VerdictFormatter.addFigures(lines, report.figures());
        return lines;
    }

    /// The verdict as one JSON object. Values are strings in EDN.
    public String json() {
        StringWriter out = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            json.writeStringProperty("verdict", VerdictFormatter.name(report.verdict()));
            json.writeStringProperty("workload", workload.label());
            json.writeStringProperty("guarantee", report.guarantee());
            json.writeNumberProperty("operations", history.operations().size());
            json.writeNumberProperty("ignoredEvents", history.skippedEvents());
            switch (report.verdict()) {
                case Verdict.Valid _ -> {}
                case Verdict.Unknown(String reason) -> json.writeStringProperty("reason", reason);
                case Verdict.Violated(var example) ->
                        strings(json, "explanation", example.sentences());
            }
            strings(json, "anomalyTypes", report.violationNames());
            objects(json, "anomalies", report.violations(), anomaly -> write(json, anomaly));
            objects(json, "allowedAnomalies", report.allowed(), anomaly -> write(json, anomaly));
            VerdictFormatter.write(json, report.figures());
            json.writeEndObject();
        }
        return out.toString();
    }

    private static void write(JsonGenerator json, Anomaly anomaly) {
        json.writeStringProperty("type", anomaly.name());
        strings(json, "explanation", anomaly.sentences());
        objects(
                json,
                "cycles",
                anomaly.cycles(),
                cycle -> {
                    json.writeStringProperty("caption", cycle.caption());
                    objects(json, "edges", cycle.edges(), edge -> write(json, edge));
                });
        objects(json, "operations", anomaly.operations(), operation -> write(json, operation));
    }

    private static void write(JsonGenerator json, Anomaly.Edge edge) {
        json.writeStringProperty("from", edge.from().name());
        json.writeStringProperty("to", edge.to().name());
        json.writeStringProperty("kind", edge.kind());
        if (!edge.key().isNil()) json.writeStringProperty("key", edge.key().toString());
        json.writeStringProperty("reason", edge.reason());
    }

    private static void write(JsonGenerator json, Anomaly.Operation operation) {
        OperationSpan span = operation.span();
        if (!operation.name().isEmpty()) json.writeStringProperty("name", operation.name());
        json.writeStringProperty("process", span.process().toString());
        json.writeStringProperty("operation", operation.description());
        json.writeStringProperty("outcome", span.outcome().label());
        json.writeNumberProperty("invoked", span.invoked());
        json.writeNumberProperty("invokedLine", span.invokedLine());
        if (span.completed() == OperationSpan.NEVER) return;
        json.writeNumberProperty("completed", span.completed());
        json.writeNumberProperty("completedLine", span.completedLine());
    }

    private static void strings(JsonGenerator json, String name, List<String> strings) {
        json.writeArrayPropertyStart(name);
        strings.forEach(json::writeString);
        json.writeEndArray();
    }

    private static <T> void objects(
            JsonGenerator json, String name, List<T> items, Consumer<T> properties) {
        json.writeArrayPropertyStart(name);
        for (T item : items) {
            json.writeStartObject();
            properties.accept(item);
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
