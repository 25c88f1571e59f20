package io.capstan.checker.io;

import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.ReportFigure;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Formats a verdict as text and as JSON.
public final class VerdictFormatter {
    private VerdictFormatter() {}

    /// The verdict as text: the first line gives the verdict, the others the evidence.
    public static List<String> text(History history, CheckReport report) {
        List<String> lines = new ArrayList<>();
        switch (report.verdict()) {
            case Verdict.Valid _ ->
                    lines.add("valid: " + extent(history) + ", " + report.guarantee());
            case Verdict.Unknown(String reason) -> {
                lines.add("unknown: " + reason);
                lines.add("  " + extent(history) + "; no violation found");
            }
            case Verdict.Violated(Counterexample example) -> {
                lines.add(
                        "violated: "
                                + subject(history, example)
                                + " "
                                + report.violation()
                                + " ("
                                + extent(history)
                                + ")");
                example.sentences().forEach(sentence -> lines.add("  " + sentence));
            }
        }
        addFigures(lines, report.figures());
        return lines;
    }

    static void addFigures(List<String> lines, List<ReportFigure> all) {
        String figures =
                all.stream()
                        .filter(figure -> !figure.isEmpty())
                        .map(ReportFigure::toString)
                        .collect(Collectors.joining(", "));
        if (!figures.isEmpty()) lines.add("  " + figures);
    }

    private static String subject(History history, Counterexample example) {
        return history.isKeyed() ? "key " + example.key() : "the " + history.workload().subject();
    }

    private static String extent(History history) {
        String keys = history.isKeyed() ? " over " + counted(history.keyCount(), "key") : "";
        return counted(history.size(), "operation") + keys + ignored(history.skippedEvents());
    }

    static String ignored(int events) {
        return events == 0 ? "" : ", " + counted(events, "event") + " of other processes ignored";
    }

    static String counted(int number, String what) {
        return number + " " + what + (number == 1 ? "" : "s");
    }

    /// The verdict as one JSON object. Values are strings in EDN.
    public static String json(History history, CheckReport report) {
        Verdict verdict = report.verdict();
        StringWriter out = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            json.writeStringProperty("verdict", name(verdict));
            json.writeStringProperty("workload", history.workload().label());
            json.writeNumberProperty("operations", history.size());
            json.writeNumberProperty("keys", history.keyCount());
            json.writeNumberProperty("ignoredEvents", history.skippedEvents());
            switch (verdict) {
                case Verdict.Valid _ -> {}
                case Verdict.Unknown(String reason) -> json.writeStringProperty("reason", reason);
                case Verdict.Violated(Counterexample example) -> write(json, history, example);
            }
            write(json, report.figures());
            json.writeEndObject();
        }
        return out.toString();
    }

    static void write(JsonGenerator json, List<ReportFigure> figures) {
        if (figures.isEmpty()) return;
        json.writeObjectPropertyStart("figures");
        figures.forEach(figure -> {
            json.writeName(figure.name());
            write(json, figure.value());
        });
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Value value) {
        switch (value) {
            case Value.IntegerValue(long number) -> json.writeNumber(number);
            case Value.VectorValue(var elements) -> {
                json.writeStartArray();
                elements.forEach(element -> write(json, element));
                json.writeEndArray();
            }
            case Value.MapValue(var entries) -> {
                json.writeStartObject();
                entries.forEach((key, element) -> {
                    json.writeName(key.toString());
                    write(json, element);
                });
                json.writeEndObject();
            }
            default -> json.writeString(value.toString());
        }
    }

    static String name(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Valid _ -> "valid";
            case Verdict.Unknown _ -> "unknown";
            case Verdict.Violated _ -> "violated";
        };
    }

    private static void write(JsonGenerator json, History history, Counterexample example) {
        json.writeStringProperty("key", example.key().toString());
        json.writeArrayPropertyStart("explanation");
        example.sentences().forEach(json::writeString);
        json.writeEndArray();
        json.writeArrayPropertyStart("counterexample");
        example.operations().forEach(operation -> write(json, history, operation));
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, History history, HistoryOperation operation) {
        json.writeStartObject();
        json.writeStringProperty("process", operation.process().toString());
        json.writeStringProperty("operation", new OperationFormatter(history).describe(operation));
        json.writeStringProperty("outcome", operation.outcome().label());
        writeEvent(json, history, "invoked", operation.invoked());
        if (operation.completed() != History.NEVER) {
            writeEvent(json, history, "completed", operation.completed());
        }
        if (history.isKeyed()) json.writeStringProperty("key", operation.key().toString());
        json.writeEndObject();
    }

    private static void writeEvent(JsonGenerator json, History history, String name, int event) {
        json.writeNumberProperty(name, event);
        int line = history.line(event);
        if (line > 0) json.writeNumberProperty(name + "Line", line);
    }
}
