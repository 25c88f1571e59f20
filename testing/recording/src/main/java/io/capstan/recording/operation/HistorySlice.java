package io.capstan.recording.operation;

import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryBuilder;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.Value;
import io.capstan.core.time.HybridTime;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Some of a run's operations as a history for a checker: row n of the history is the n-th of
/// `operations`.
///
/// Events have times and versions. Versions are numbered from 1, because the timestamps behind them
/// are long.
public record HistorySlice(History history, List<ClientOperation> operations) {
    /// After this time the node that a client asked may itself have retried with another
    /// coordinator.
    private static final long ASKED_ELSEWHERE_NANOS = 1_000_000_000;

    /// The selected operations, as events of `workload`.
    public static HistorySlice of(
            RunHistory runHistory, HistoryWorkload workload, Predicate<ClientOperation> part) {
        HistoryBuilder builder = new HistoryBuilder(workload, Value.nil());
        boolean conditional = workload == HistoryWorkload.KV;
        boolean siblings = workload == HistoryWorkload.SIBLINGS;
        events(
                runHistory,
                part,
                siblings,
                event -> add(builder, conditional ? event : asPlainWrite(event)));
        List<ClientOperation> operations =
                runHistory.entries().stream()
                        .map(RunHistory.Entry::operation)
                        .filter(part)
                        .toList();
        return new HistorySlice(builder.build(), operations);
    }

    private static void add(HistoryBuilder builder, HistoryEvent event) {
        try {
            builder.add(event);
        } catch (MalformedHistoryException e) {
            throw new IllegalStateException("the clients recorded a malformed history", e);
        }
    }

    /// Replaces a compare-and-set by a write. If only versions matter, a successful one has
    /// written, and an unsuccessful one has not.
    private static HistoryEvent asPlainWrite(HistoryEvent event) {
        if (!event.function().equals("cas")) return event;
        Value value = event.valueOrNil();
        return new HistoryEvent(
                event.location(),
                event.index(),
                event.process(),
                event.type(),
                "put",
                event.key(),
                value instanceof Value.VectorValue(List<Value> pair) ? pair.getLast() : value,
                event.metadata());
    }

    /// Emits the start and end events of the selected operations, in order. `siblings`: whether the
    /// table keeps concurrent values; then every write names the values that it had seen, even if
    /// there are none, and whether it was retried.
    public static void events(
            RunHistory runHistory,
            Predicate<ClientOperation> part,
            boolean siblings,
            Consumer<HistoryEvent> sink) {
        long[] stamps = stamps(runHistory);
        Set<String> again = siblings ? retriedValues(runHistory) : new TreeSet<>();
        runHistory.replay(
                new OperationObserver() {
                    private long number;

                    @Override
                    public void invoked(ClientOperation operation) {
                        if (part.test(operation))
                            sink.accept(
                                    noted(
                                            HistoryEvents.invocation(operation, number++),
                                            operation));
                    }

                    @Override
                    public void completed(ClientOperation operation) {
                        if (part.test(operation))
                            sink.accept(
                                    noted(
                                            HistoryEvents.completion(operation, number++),
                                            operation));
                    }

                    private HistoryEvent noted(HistoryEvent event, ClientOperation operation) {
                        return with(event, notes(event.type(), operation));
                    }

                    private EventMetadata notes(EventType type, ClientOperation operation) {
                        boolean begins = type == EventType.INVOKE;
                        long nanos = begins ? operation.invokedNanos() : operation.completedNanos();
                        boolean told = type == EventType.OK && operation.stamp().value() > 0;
                        return new EventMetadata(
                                told ? Value.of(version(stamps, operation.stamp())) : null,
                                Value.of(nanos),
                                operation.invokedNanos() >= runHistory.quiescentNanos(),
                                siblings && !operation.isRead()
                                        ? HistoryEvents.set(operation.replacedValues())
                                        : null,
                                !begins && operation.value().filter(again::contains).isPresent());
                    }
                });
    }

    /// The values of writes that were sent more than once, as far as a client can tell.
    private static Set<String> retriedValues(RunHistory runHistory) {
        return runHistory.entries().stream()
                .filter(entry -> entry.attempts() > 1 || isLong(entry.operation()))
                .flatMap(entry -> entry.operation().value().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isLong(ClientOperation operation) {
        return operation.completedNanos() - operation.invokedNanos() >= ASKED_ELSEWHERE_NANOS;
    }

    private static long[] stamps(RunHistory runHistory) {
        return runHistory.entries().stream()
                .mapToLong(entry -> entry.operation().stamp().value())
                .filter(stamp -> stamp > 0)
                .sorted()
                .distinct()
                .toArray();
    }

    private static long version(long[] stamps, HybridTime stamp) {
        return Arrays.binarySearch(stamps, stamp.value()) + 1L;
    }

    private static HistoryEvent with(HistoryEvent event, EventMetadata notes) {
        return new HistoryEvent(
                event.location(),
                event.index(),
                event.process(),
                event.type(),
                event.function(),
                event.key(),
                event.value(),
                notes);
    }
}
