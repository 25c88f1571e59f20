package io.capstan.sim.invariant;

import io.capstan.checker.history.HistoryBuilder;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.streaming.LinearizabilityViolation;
import io.capstan.checker.streaming.StreamingLinearizabilityChecker;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistoryEvents;
import io.capstan.recording.operation.OperationObserver;
import java.util.Optional;

/// Checks that every key is a register: that one order of all its operations agrees with real time
/// and explains what each client saw. This includes durability and at-most-once execution, since no
/// such order contains a lost write or one that took effect twice. A compare-and-set that failed
/// counts as a read of the value that it found.
///
/// It checks twice: during the run, which stops at the first operation without an explanation, and
/// over the whole history at the end. Only linearizable reads are included; [ConsistencyLevelCheck]
/// checks the weaker ones. As a negative control, operations of all levels can be included.
public final class LinearizabilityCheck implements OperationObserver {
    private static final long STEPS_PER_KEY = 2_000_000;
    private static final long MEMORY_BYTES = 64L << 20;

    private final ViolationCollector violations;
    private final boolean allLevels;
    private final HistoryBuilder builder = new HistoryBuilder(HistoryWorkload.KV, Value.nil());
    private final StreamingLinearizabilityChecker streamingChecker =
            new StreamingLinearizabilityChecker(Value.nil());
    private long events;

    /// `allLevels`: whether operations of all levels are included.
    public LinearizabilityCheck(ViolationCollector violations, boolean allLevels) {
        this.violations = violations;
        this.allLevels = allLevels;
    }

    private boolean applies(ClientOperation operation) {
        return allLevels || operation.isLinearizable();
    }

    @Override
    public void invoked(ClientOperation operation) {
        if (!applies(operation)) return;
        add(HistoryEvents.invocation(operation, events));
        long process = operation.process();
        Value key = Value.of(operation.tableAndKey());
        switch (operation.kind()) {
            case GET -> streamingChecker.read(process, key);
            case PUT ->
                    streamingChecker.write(process, key, HistoryEvents.value(operation.value()));
            case DELETE -> streamingChecker.write(process, key, Value.nil());
            case CAS -> {
                Value expected = HistoryEvents.value(operation.expected());
                streamingChecker.cas(
                        process, key, expected, HistoryEvents.value(operation.value()));
                add(HistoryEvents.comparisonInvocation(operation, events));
                streamingChecker.read(comparingProcess(operation), key);
            }
        }
    }

    /// The process whose read stands for the comparison of a compare-and-set.
    private static long comparingProcess(ClientOperation operation) {
        return -operation.process();
    }

    @Override
    public void completed(ClientOperation operation) {
        if (!applies(operation)) return;
        add(HistoryEvents.completion(operation, events));
        reportIfViolated(operationCompleted(operation));
        if (operation.kind() != ClientOperation.Kind.CAS) return;
        add(HistoryEvents.comparisonCompletion(operation, events));
        reportIfViolated(comparisonCompleted(operation));
    }

    private Optional<LinearizabilityViolation> operationCompleted(ClientOperation operation) {
        return switch (operation.result()) {
            case OK ->
                    operation.isRead()
                            ? streamingChecker.ok(
                                    operation.process(), HistoryEvents.value(operation.readValue()))
                            : streamingChecker.ok(operation.process());
            case MISMATCH, REFUSED -> streamingChecker.fail(operation.process());
            case UNKNOWN, PENDING ->
                    operation.isRead()
                            ? streamingChecker.fail(operation.process())
                            : streamingChecker.info(operation.process());
        };
    }

    private Optional<LinearizabilityViolation> comparisonCompleted(ClientOperation operation) {
        return operation.result() == ClientOperation.Result.MISMATCH
                ? streamingChecker.ok(
                        comparingProcess(operation), HistoryEvents.value(operation.readValue()))
                : streamingChecker.fail(comparingProcess(operation));
    }

    /// Reports a violation at once, so that the run stops there. The check of the whole history
    /// comes first, because it finds the shortest explanation.
    private void reportIfViolated(Optional<LinearizabilityViolation> violation) {
        if (violation.isEmpty()) return;
        checkWholeHistory();
        violations.report(
                ViolationCollector.LINEARIZABILITY,
                violation.get() + "\n" + String.join("\n", violation.get().recentEvents()));
    }

    private void add(HistoryEvent event) {
        events++;
        try {
            builder.add(event);
        } catch (MalformedHistoryException e) {
            throw new IllegalStateException("the simulator recorded an invalid history", e);
        }
    }

    /// Checks the whole history. Returns the reason if that was not possible.
    public Optional<String> checkWholeHistory() {
        CheckLimits limits = new CheckLimits(STEPS_PER_KEY, MEMORY_BYTES, Cancellation.never());
        return switch (LinearizabilityChecker.check(builder.build(), limits)) {
            case Verdict.Valid _ -> Optional.empty();
            case Verdict.Violated(Counterexample why) -> {
                violations.report(
                        ViolationCollector.LINEARIZABILITY, String.join("\n", why.sentences()));
                yield Optional.empty();
            }
            case Verdict.Unknown(String reason) -> Optional.of(reason);
        };
    }
}
