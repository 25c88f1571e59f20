package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Explains a linearizability violation: what happened, and which well-known anomaly it matches.
final class LinearizabilityExplanation {
    /// Maximum number of operations listed; of more, the latest.
    private static final int MAX_LISTED = 40;

    private final History history;
    private final OperationFormatter formatter;
    private final int[] rows;
    private final KeyHistory part;
    private final List<HistoryOperation> operations;
    private final List<String> sentences = new ArrayList<>();

    private LinearizabilityExplanation(History history, int[] rows, KeyHistory part) {
        this.history = history;
        this.formatter = new OperationFormatter(history);
        this.rows = rows;
        this.part = part;
        this.operations = Arrays.stream(part.row).mapToObj(history::operation).toList();
    }

    /// @param rows all operations of the key
    /// @param part the operations that prove the violation
    static Counterexample of(History history, int[] rows, KeyHistory part) {
        LinearizabilityExplanation explanation =
                new LinearizabilityExplanation(history, rows, part);
        explanation.explain();
        return new Counterexample(
                history.operation(rows[0]).key(), explanation.operations, explanation.sentences);
    }

    private void explain() {
        Optional<HistoryOperation> last =
                operations.stream()
                        .filter(o -> o.outcome() == OperationOutcome.OK)
                        .max(Comparator.comparingInt(HistoryOperation::completed));
        last.ifPresent(o -> sentences.add(conclusion(o)));
        sentences.add(
                operations.size() == 1
                        ? "This operation alone proves it (numbers are events):"
                        : "These "
                                + operations.size()
                                + " operations alone prove it (numbers are events):");
        if (part.since < 0) {
            sentences.add("  the initial value is " + initial());
        } else {
            sentences.add(
                    "  after event "
                            + part.since
                            + " no operation is open, and every possible order leaves the value "
                            + initial());
        }
        int skipped = Math.max(0, operations.size() - MAX_LISTED);
        if (skipped > 0) {
            sentences.add("  ... " + skipped + " earlier operations ...");
        }
        operations.stream().skip(skipped).forEach(o -> sentences.add("  " + formatter.line(o)));
        if (operations.size() > 1)
            sentences.addAll(new RegisterModel(history, part).failedOrders());
    }

    private Value initial() {
        return history.value(part.global[part.initial]);
    }

    private String conclusion(HistoryOperation last) {
        String subject = subject(last);
        if (last.kind() == RegisterOperationKind.WRITE) {
            return subject + ", but " + noOrder();
        }
        Value seen = last.first();
        List<HistoryOperation> producers = producers(seen);
        if (producers.isEmpty() && !seen.equals(initial())) {
            return subject + ", but " + neverWritten(seen);
        }
        return futureRead(last, seen, producers)
                .or(() -> staleRead(last, seen, producers))
                .or(() -> readInversion(last, seen))
                .or(() -> lostUpdate(last))
                .map(reason -> subject + reason)
                .orElse(subject + ", but " + noOrder());
    }

    private static String subject(HistoryOperation o) {
        return "Process " + o.process() + "'s " + o.description() + " (" + when(o) + ") succeeded";
    }

    private static String when(HistoryOperation o) {
        return o.outcome() == OperationOutcome.OK
                ? "events " + o.invoked() + ".." + o.completed()
                : "from event " + o.invoked() + " on";
    }

    private String noOrder() {
        return "no order of the operations below, each between its invocation and its completion,"
                + " explains it.";
    }

    /// All operations of the key that could have set the value.
    private List<HistoryOperation> producers(Value value) {
        return Arrays.stream(rows)
                .mapToObj(history::operation)
                .filter(o -> o.outcome() != OperationOutcome.FAIL && value.equals(set(o)))
                .toList();
    }

    /// The value that an operation sets; a read sets none.
    private static Optional<Value> setBy(HistoryOperation o) {
        return switch (o.kind()) {
            case READ -> Optional.empty();
            case WRITE -> Optional.of(o.first());
            case CAS -> Optional.of(o.second());
        };
    }

    private static @Nullable Value set(HistoryOperation o) {
        return setBy(o).orElse(null);
    }

    private String neverWritten(Value value) {
        Optional<HistoryOperation> failed =
                Arrays.stream(rows)
                        .mapToObj(history::operation)
                        .filter(o -> o.outcome() == OperationOutcome.FAIL && value.equals(set(o)))
                        .findFirst();
        return failed.map(o ->
                        "the only operation that set "
                                + value
                                + ", process "
                                + o.process()
                                + "'s "
                                + o.description()
                                + " (events "
                                + o.invoked()
                                + ".."
                                + o.completed()
                                + "), failed.")
                .orElse("no operation ever set " + value + ".");
    }

    private Optional<String> futureRead(
            HistoryOperation last, Value seen, List<HistoryOperation> producers) {
        if (seen.equals(initial()) || producers.isEmpty()) {
            return Optional.empty();
        }
        HistoryOperation first = producers.getFirst();
        return first.invoked() > last.completed()
                ? Optional.of(
                        ", but "
                                + seen
                                + " was first set by process "
                                + first.process()
                                + "'s "
                                + first.description()
                                + ", which began only at event "
                                + first.invoked()
                                + ": it read a future value.")
                : Optional.empty();
    }

    /// A stale value: every write of it had ended before another write began, which in turn had
    /// ended before this operation began.
    private Optional<String> staleRead(
            HistoryOperation last, Value seen, List<HistoryOperation> producers) {
        int latest = seen.equals(initial()) ? part.since : -1;
        for (HistoryOperation producer : producers) {
            if (producer.invoked() < last.completed()) {
                latest = Math.max(latest, producer.completed());
            }
        }
        int settled = latest;
        return operations.stream()
                .filter(o -> o.outcome() == OperationOutcome.OK && setBy(o).isPresent())
                .filter(o -> !seen.equals(set(o)))
                .filter(o -> o.invoked() > settled && o.completed() < last.invoked())
                .findFirst()
                .map(o ->
                        " with a stale value: process "
                                + o.process()
                                + "'s "
                                + o.description()
                                + (producers.isEmpty()
                                        ? " replaced that value, and it"
                                        : " began after every operation that set "
                                                + seen
                                                + " had ended, so it replaced that value, and it")
                                + " was acknowledged (event "
                                + o.completed()
                                + ") before this operation began.");
    }

    /// An earlier read had already returned a newer value.
    private Optional<String> readInversion(HistoryOperation last, Value seen) {
        return operations.stream()
                .filter(o ->
                        o.outcome() == OperationOutcome.OK
                                && o.kind() == RegisterOperationKind.READ)
                .filter(o -> !o.first().equals(seen) && o.completed() < last.invoked())
                .max(Comparator.comparingInt(HistoryOperation::completed))
                .filter(o -> seen.equals(initial()) || setters(seen, o.completed()) > 0)
                .map(o ->
                        ", although process "
                                + o.process()
                                + " had already read "
                                + o.first()
                                + " (events "
                                + o.invoked()
                                + ".."
                                + o.completed()
                                + "), which "
                                + replacedForever(seen));
    }

    private static String replacedForever(Value seen) {
        return "replaced " + seen + ": no order of the operations below brings it back.";
    }

    /// The number of operations that may have set the value and began before that event.
    private long setters(Value value, int before) {
        return operations.stream()
                .filter(o -> o.invoked() < before && value.equals(set(o)) && changes(o))
                .count();
    }

    private static boolean changes(HistoryOperation o) {
        return o.kind() == RegisterOperationKind.WRITE || !o.first().equals(o.second());
    }

    /// A lost update: two compare-and-sets replaced the same value, which was set only once.
    private Optional<String> lostUpdate(HistoryOperation last) {
        long there =
                setters(last.first(), History.NEVER) + (last.first().equals(initial()) ? 1 : 0);
        return operations.stream()
                .filter(o ->
                        o.outcome() == OperationOutcome.OK
                                && o.kind() == RegisterOperationKind.CAS
                                && changes(o))
                .filter(o ->
                        last.kind() == RegisterOperationKind.CAS && changes(last) && there <= 1)
                .filter(o -> o.index() != last.index() && o.first().equals(last.first()))
                .findFirst()
                .map(o ->
                        ", although process "
                                + o.process()
                                + "'s "
                                + o.description()
                                + " ("
                                + when(o)
                                + ") replaced the same "
                                + o.first()
                                + ", and no operation set it again: an update was lost.");
    }
}
