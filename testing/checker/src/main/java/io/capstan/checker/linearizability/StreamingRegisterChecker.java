package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks one register while its history is being recorded: reports at each completion whether the
/// history so far is still linearizable.
///
/// The result of a read is not known before it completes. Writes and compare-and-sets can be
/// processed at once: until they complete, they may or may not have taken effect. For a read, the
/// [LinearizationFrontier] at its invocation is saved; when the result is known, the events since
/// then are replayed with the read among them. An operation that changes nothing (a compare-and-set
/// of a value to itself) is treated like a read.
///
/// An event costs as much as one step of the frontier for each open read. Memory is bounded: it
/// holds the events since the oldest open read, at most [#MAX_WINDOW]. A read that stays open for
/// longer is not checked.
public final class StreamingRegisterChecker {
    /// Maximum number of events kept for open reads. A read that is open for longer is not checked.
    public static final int MAX_WINDOW = 1 << 14;

    private static final SearchWidth BREADTH = new SearchWidth(256, 1 << 14);

    /// The verdict on the history so far.
    public enum RegisterState {
        /// An order explains all operations.
        LINEARIZABLE,
        /// No order explains the history since this completion.
        VIOLATED,
        /// There are too many possible orders; the register is not checked any more.
        GIVEN_UP
    }

    private enum EventKind {
        /// A read or an operation without effect, whose result is not known yet.
        READ_INVOKED,
        INVOKE,
        OK,
        FAIL,
        CRASH
    }

    private record RegisterEvent(
            EventKind step, int operation, RegisterOperationKind kind, int first, int second) {
        static RegisterEvent end(EventKind step, int operation) {
            return new RegisterEvent(step, operation, RegisterOperationKind.READ, 0, 0);
        }
    }

    /// An open read: the position of its invocation in the window, and the frontier before it.
    private record PendingRead(
            LinearizationFrontier frontier, Map<Integer, Integer> slots, long at) {}

    private final Map<Integer, PendingRead> reads = new LinkedHashMap<>();
    private final List<RegisterEvent> window = new ArrayList<>();
    private Map<Integer, Integer> slots = new LinkedHashMap<>();
    private long windowStart;
    private LinearizationFrontier frontier;
    private RegisterState state = RegisterState.LINEARIZABLE;

    /// @param initial number of the initial value
    public StreamingRegisterChecker(int initial) {
        CheckLimits limits =
                new CheckLimits(Long.MAX_VALUE, CheckLimits.MEMORY_BYTES, Cancellation.never());
        frontier =
                new LinearizationFrontier(
                        initial,
                        Lookahead.unknownFuture(),
                        new SearchBudget(limits, Long.MAX_VALUE),
                        BREADTH);
    }

    /// Invokes an operation. Equal values have equal numbers; those of a read are ignored.
    public void invoke(int operation, RegisterOperationKind kind, int first, int second) {
        if (kind == RegisterOperationKind.READ
                || (kind == RegisterOperationKind.CAS && first == second)) {
            if (reads.isEmpty()) {
                windowStart += window.size();
                window.clear();
            }
            reads.put(operation, pendingRead(windowStart + window.size()));
            remember(RegisterEvent.end(EventKind.READ_INVOKED, operation));
        } else {
            handle(new RegisterEvent(EventKind.INVOKE, operation, kind, first, second));
        }
    }

    /// The operation took effect.
    ///
    /// @param result the value that a read returned; ignored for other operations
    public RegisterState ok(int operation, int result) {
        PendingRead firstRead = reads.remove(operation);
        if (firstRead != null) {
            return state == RegisterState.LINEARIZABLE
                    ? replayWithRead(firstRead, operation, result)
                    : state;
        }
        return slots.containsKey(operation)
                ? handle(RegisterEvent.end(EventKind.OK, operation))
                : state;
    }

    /// The operation never took effect.
    public RegisterState fail(int operation) {
        return endWithoutEffect(operation, EventKind.FAIL);
    }

    /// The outcome of the operation is unknown: it may take effect at any time, or never.
    public RegisterState info(int operation) {
        return endWithoutEffect(operation, EventKind.CRASH);
    }

    private RegisterState endWithoutEffect(int operation, EventKind step) {
        boolean judged = reads.remove(operation) == null && slots.containsKey(operation);
        return judged ? handle(RegisterEvent.end(step, operation)) : state;
    }

    private RegisterState handle(RegisterEvent event) {
        if (state != RegisterState.LINEARIZABLE) {
            return state;
        }
        remember(event);
        return updateState(apply(event));
    }

    private PendingRead pendingRead(long at) {
        return new PendingRead(frontier.copy(), new LinkedHashMap<>(slots), at);
    }

    private void remember(RegisterEvent event) {
        if (reads.isEmpty()) {
            return;
        }
        window.add(event);
        if (window.size() >= MAX_WINDOW) {
            reads.clear();
            windowStart += window.size();
            window.clear();
        }
    }

    private RegisterState updateState(boolean explained) {
        if (!explained) {
            state = frontier.isCut() ? RegisterState.GIVEN_UP : RegisterState.VIOLATED;
        }
        return state;
    }

    private boolean apply(RegisterEvent event) {
        if (event.step == EventKind.INVOKE) {
            slots.put(event.operation, frontier.invoke(event.kind, event.first, event.second));
            return true;
        }
        Integer slot = slots.remove(event.operation);
        if (slot == null) {
            return true;
        }
        return switch (event.step) {
            case READ_INVOKED, INVOKE -> true;
            case OK -> frontier.ok(slot);
            case FAIL -> frontier.fail(slot);
            case CRASH -> {
                frontier.crash(slot);
                yield true;
            }
        };
    }

    /// Replays the events since a read's invocation, now that its result is known. If the register
    /// holds that value in every configuration, the read excludes none and no replay is needed.
    private RegisterState replayWithRead(PendingRead firstRead, int operation, int result) {
        window.set(
                (int) (firstRead.at - windowStart),
                new RegisterEvent(
                        EventKind.INVOKE, operation, RegisterOperationKind.READ, result, result));
        window.add(RegisterEvent.end(EventKind.OK, operation));
        if (frontier.isOnly(result)) {
            return state;
        }
        LinearizationFrontier before = frontier;
        frontier = firstRead.frontier.copy();
        slots = new LinkedHashMap<>(firstRead.slots);
        boolean explained = true;
        for (long at = firstRead.at; explained && at < windowStart + window.size(); at++) {
            refreshPendingRead(at);
            explained = apply(window.get((int) (at - windowStart)));
        }
        updateState(explained);
        if (!explained) {
            frontier = before;
        }
        return state;
    }

    /// Updates the saved frontier of a read that was invoked at this point.
    private void refreshPendingRead(long at) {
        RegisterEvent event = window.get((int) (at - windowStart));
        if (event.step == EventKind.READ_INVOKED && reads.containsKey(event.operation)) {
            reads.put(event.operation, pendingRead(at));
        }
    }

    /// The values that the register may hold now, or just before the violation; smallest first.
    public int[] possibleValues() {
        return frontier.states();
    }

    /// Whether no operation is open and no crashed one may still take effect.
    public boolean isQuiet() {
        return reads.isEmpty() && frontier.isIdle();
    }
}
