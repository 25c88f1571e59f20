package io.capstan.checker.report;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// One example of an anomaly in a history.
///
/// @param name Elle's or Jepsen's name, such as `G-single-realtime` or `wrong-total`
/// @param sentences what happened, beginning with the conclusion
/// @param cycles the cycle that proves it, if any; one for each case if the order of some writes is
///   not known
/// @param operations the operations that the sentences and cycles mention
public record Anomaly(
        String name, List<String> sentences, List<Cycle> cycles, List<Operation> operations) {
    public Anomaly {
        sentences = List.copyOf(sentences);
        cycles = List.copyOf(cycles);
        operations = List.copyOf(operations);
    }

    /// An operation or a transaction.
    ///
    /// @param name such as `T4`; empty if nothing refers to it by name
    public record Operation(String name, OperationSpan span, List<String> steps) {
        /// `T4, process 2`.
        public String title() {
            return (name.isEmpty() ? "" : name + ", ") + "process " + span.process();
        }

        public String description() {
            return String.join(" ", steps);
        }
    }

    /// One transaction must come before another.
    ///
    /// @param kind `ww`, `wr`, `rw`, `predicate-rw`, `process` or `realtime`
    /// @param key nil for `process` and `realtime`
    public record Edge(Operation from, Operation to, String kind, Value key, String reason) {}

    /// Edges of which each ends where the next begins, and the last where the first begins.
    ///
    /// @param caption the case in which the cycle exists
    public record Cycle(String caption, List<Edge> edges) {
        /// The cycle in words, one line for each edge.
        public List<String> lines() {
            List<String> lines = new ArrayList<>(List.of(caption + ":"));
            for (Edge edge : edges) {
                lines.add(
                        "  "
                                + edge.from.name
                                + " -"
                                + edge.kind
                                + "-> "
                                + edge.to.name
                                + ": "
                                + edge.reason);
            }
            return lines;
        }
    }

    /// An anomaly without a cycle.
    public static Anomaly of(
            String name, List<String> sentences, List<RecordedOperation> operations) {
        return new Anomaly(
                name,
                sentences,
                List.of(),
                operations.stream()
                        .distinct()
                        .sorted(Comparator.comparingLong(o -> o.span().invoked()))
                        .map(o -> new Operation("", o.span(), List.of(o.describe())))
                        .toList());
    }

    /// The same anomaly with one more sentence.
    public Anomaly with(String sentence) {
        return new Anomaly(
                name,
                Stream.concat(sentences.stream(), Stream.of(sentence)).toList(),
                cycles,
                operations);
    }

    /// The whole explanation, one line each.
    public List<String> lines() {
        List<String> details = new ArrayList<>(sentences.subList(1, sentences.size()));
        cycles.forEach(cycle -> details.addAll(cycle.lines()));
        details.add("Involved (numbers are events):");
        for (Operation operation : operations) {
            details.add(
                    "  "
                            + operation.title()
                            + ": "
                            + operation.description()
                            + "  ("
                            + operation.span.describe()
                            + ")");
        }
        return Stream.concat(
                        Stream.of(name + ": " + sentences.getFirst()),
                        details.stream().map(line -> "  " + line))
                .toList();
    }
}
