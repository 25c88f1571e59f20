package io.capstan.checker.streaming;

import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.StreamingRegisterChecker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks one key while its history is being recorded. It numbers the key's values and keeps its
/// latest events for explanations.
///
/// Whenever no operation is open and only one value is possible, all earlier values are forgotten.
/// So memory depends on the longest busy period, not on the length of the run.
final class StreamingKeyChecker {
    /// Events kept to explain a violation.
    private static final int RECENT = 32;

    private static final int FORGET_ABOVE = 64;

    private final Value key;
    private final List<Value> values = new ArrayList<>();
    private final Map<Value, Integer> numbers = new LinkedHashMap<>();
    private final Map<Integer, PendingOperation> calls = new LinkedHashMap<>();
    private final Deque<RecentEvent> recent = new ArrayDeque<>();
    private StreamingRegisterChecker register;
    private int nextOperation;
    private boolean reported;
    private boolean givenUp;

    private record PendingOperation(
            long process, RegisterOperationKind kind, Value first, Value second) {
        String describe(Value result) {
            return switch (kind) {
                case READ -> "read " + result;
                case WRITE -> "write " + first;
                case CAS -> "cas " + first + " -> " + second;
            };
        }
    }

    private record RecentEvent(long event, PendingOperation call, String what, Value result) {
        @Override
        public String toString() {
            boolean asks = what.equals("invokes") && call.kind == RegisterOperationKind.READ;
            String action = asks ? "read" : call.describe(result);
            return "event " + event + ": process " + call.process + " " + what + " " + action;
        }
    }

    StreamingKeyChecker(Value key, Value initial) {
        this.key = key;
        this.register = new StreamingRegisterChecker(number(initial));
    }

    Value key() {
        return key;
    }

    boolean isGivenUp() {
        return givenUp;
    }

    int invoke(long event, long process, RegisterOperationKind kind, Value first, Value second) {
        forgetIfQuiet();
        int operation = nextOperation++;
        PendingOperation call = new PendingOperation(process, kind, first, second);
        calls.put(operation, call);
        remember(event, call, "invokes", Value.nil());
        register.invoke(operation, kind, number(first), number(second));
        return operation;
    }

    Optional<LinearizabilityViolation> ok(long event, int operation, Value result) {
        PendingOperation call = call(operation);
        remember(event, call, "completes", result);
        int number = call.kind == RegisterOperationKind.READ ? number(result) : number(call.first);
        return check(event, call, result, register.ok(operation, number));
    }

    Optional<LinearizabilityViolation> fail(long event, int operation) {
        PendingOperation call = call(operation);
        remember(event, call, "fails to", Value.nil());
        return check(event, call, Value.nil(), register.fail(operation));
    }

    Optional<LinearizabilityViolation> info(long event, int operation) {
        PendingOperation call = call(operation);
        remember(event, call, "gets no answer to", Value.nil());
        return check(event, call, Value.nil(), register.info(operation));
    }

    private PendingOperation call(int operation) {
        PendingOperation call = calls.remove(operation);
        if (call == null) {
            throw new IllegalStateException("operation " + operation + " is not under way");
        }
        return call;
    }

    private Optional<LinearizabilityViolation> check(
            long event,
            PendingOperation call,
            Value result,
            StreamingRegisterChecker.RegisterState state) {
        if (reported) {
            return Optional.empty();
        }
        return switch (state) {
            case LINEARIZABLE -> Optional.empty();
            case GIVEN_UP -> {
                reported = true;
                givenUp = true;
                yield Optional.empty();
            }
            case VIOLATED -> {
                reported = true;
                yield Optional.of(violation(event, call, result));
            }
        };
    }

    private LinearizabilityViolation violation(long event, PendingOperation call, Value result) {
        List<Value> possible = new ArrayList<>();
        for (int number : register.possibleValues()) {
            possible.add(values.get(number));
        }
        List<String> story = recent.stream().map(RecentEvent::toString).toList();
        return new LinearizabilityViolation(
                event, key, call.process, call.describe(result), possible, story);
    }

    private void remember(long event, PendingOperation call, String what, Value result) {
        recent.addLast(new RecentEvent(event, call, what, result));
        if (recent.size() > RECENT) {
            recent.removeFirst();
        }
    }

    private int number(Value value) {
        Integer known = numbers.putIfAbsent(value, values.size());
        if (known != null) {
            return known;
        }
        values.add(value);
        return values.size() - 1;
    }

    private void forgetIfQuiet() {
        if (values.size() <= FORGET_ABOVE || reported || !register.isQuiet()) {
            return;
        }
        int[] possible = register.possibleValues();
        if (possible.length == 1) {
            Value present = values.get(possible[0]);
            values.clear();
            numbers.clear();
            register = new StreamingRegisterChecker(number(present));
        }
    }
}
