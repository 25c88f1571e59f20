package io.capstan.checker.streaming;

import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the linearizability of many keys, one event at a time.
///
/// Report each invocation and completion in the order in which they happen. At the first completion
/// that makes a key's history invalid it returns a [LinearizabilityViolation]; after that it
/// ignores this key. A process has at most one open operation. After [#info] it may invoke another
/// one; the earlier operation may still take effect.
///
/// The result depends only on the events. A key with too many possible orders is given up and
/// counted.
public final class StreamingLinearizabilityChecker {
    private final Value initial;
    private final Map<Value, StreamingKeyChecker> keys = new LinkedHashMap<>();
    private final Map<Long, PendingOperation> open = new LinkedHashMap<>();
    private long events;

    private record PendingOperation(StreamingKeyChecker key, int operation) {}

    /// @param initial the initial value of every key; nil for absent
    public StreamingLinearizabilityChecker(Value initial) {
        this.initial = initial;
    }

    /// A process invokes a read.
    public void read(long process, Value key) {
        invoke(process, key, RegisterOperationKind.READ, Value.nil(), Value.nil());
    }

    /// A process invokes a write; nil deletes the key.
    public void write(long process, Value key, Value value) {
        invoke(process, key, RegisterOperationKind.WRITE, value, value);
    }

    /// A process invokes a compare-and-set from `from` to `to`.
    public void cas(long process, Value key, Value from, Value to) {
        invoke(process, key, RegisterOperationKind.CAS, from, to);
    }

    private void invoke(
            long process, Value key, RegisterOperationKind kind, Value first, Value second) {
        if (open.containsKey(process)) {
            throw new IllegalStateException("process " + process + " has an operation under way");
        }
        StreamingKeyChecker stream =
                keys.computeIfAbsent(key, k -> new StreamingKeyChecker(k, initial));
        open.put(
                process,
                new PendingOperation(
                        stream, stream.invoke(events++, process, kind, first, second)));
    }

    /// The write or compare-and-set of the process took effect.
    public Optional<LinearizabilityViolation> ok(long process) {
        return ok(process, Value.nil());
    }

    /// The operation of the process took effect; `result` is the value that a read returned.
    public Optional<LinearizabilityViolation> ok(long process, Value result) {
        PendingOperation call = take(process);
        return call.key.ok(events++, call.operation, result);
    }

    /// The operation of the process did not take effect and never will.
    public Optional<LinearizabilityViolation> fail(long process) {
        PendingOperation call = take(process);
        return call.key.fail(events++, call.operation);
    }

    /// The outcome of the process's operation is unknown; it may still take effect.
    public Optional<LinearizabilityViolation> info(long process) {
        PendingOperation call = take(process);
        return call.key.info(events++, call.operation);
    }

    private PendingOperation take(long process) {
        PendingOperation call = open.remove(process);
        if (call == null) {
            throw new IllegalStateException("process " + process + " has no operation under way");
        }
        return call;
    }

    /// The keys that were given up because there were too many possible orders.
    public List<Value> givenUp() {
        return keys.values().stream()
                .filter(StreamingKeyChecker::isGivenUp)
                .map(StreamingKeyChecker::key)
                .toList();
    }
}
