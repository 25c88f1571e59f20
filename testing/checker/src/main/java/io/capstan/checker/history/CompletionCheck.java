package io.capstan.checker.history;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rejects a completion that contradicts its invocation, whatever its outcome. Either could be the
/// truth, so no verdict would be reliable.
///
/// Times are left to the workloads that use them. A completion may leave out any field. Clients
/// also put their error in place of a value, as in `:value :timed-out`, so only values of one type
/// contradict each other, and after a failure a text or keyword contradicts nothing.
record CompletionCheck(HistoryEvent invocation, HistoryEvent completion) {
    /// The functions whose completion repeats the argument. A bank's `transfer` is not among them:
    /// it may move less than was asked, and no verdict depends on its amount.
    private static final List<String> WRITES =
            List.of(
                    "write",
                    "put",
                    "delete",
                    "cas",
                    "compare-and-set",
                    "compare-and-swap",
                    "append",
                    "add",
                    "enqueue");

    void requireAgreement() throws MalformedHistoryException {
        EventMetadata before = invocation.metadata();
        EventMetadata after = completion.metadata();
        requireSame("key", invocation.key(), completion.key());
        requireSame("context", members(before.context()), members(after.context()));
        boolean writes = WRITES.contains(invocation.function());
        if (writes) requireSame("version", before.version(), after.version());

        Value asked = invocation.valueOrNil();
        Value answered = completion.valueOrNil();
        // The workloads compare what reads and transactions have returned.
        if (!writes && completion.type() == EventType.OK) return;
        if ((writes || asked instanceof Value.VectorValue) && differ(asked, answered))
            throw contradiction("value", asked, answered);
    }

    /// For a key that the invocation has in its value, or lacks.
    void requireKey(Value key) throws MalformedHistoryException {
        if (!isPresent(completion.key()) || key.equals(completion.key())) return;
        if (!key.isNil()) throw contradiction("key", key, completion.key());
        throw new MalformedHistoryException(
                invocation.location(),
                String.format(
                        Locale.ROOT,
                        "this invocation names no :key, but its completion at %s does; name it in both",
                        completion.location()));
    }

    private void requireSame(String field, @Nullable Value asked, @Nullable Value answered)
            throws MalformedHistoryException {
        if (asked != null && isPresent(asked) && isPresent(answered) && !asked.equals(answered))
            throw contradiction(field, asked, answered);
    }

    private static boolean isPresent(@Nullable Value value) {
        return value != null && !value.isNil();
    }

    /// The order of a context means nothing.
    private static @Nullable Value members(@Nullable Value context) {
        return context instanceof Value.VectorValue(var elements)
                ? new Value.SetValue(new LinkedHashSet<>(elements))
                : context;
    }

    private boolean differ(Value asked, Value answered) {
        boolean mayBeError =
                answered instanceof Value.TextValue
                        || answered instanceof Value.Keyword
                        || answered instanceof Value.Symbol;
        if (mayBeError && completion.type() != EventType.OK) return false;
        if (asked instanceof Value.VectorValue(var first)
                && answered instanceof Value.VectorValue(var second))
            return IntStream.range(0, Math.min(first.size(), second.size()))
                    .anyMatch(i -> differ(first.get(i), second.get(i)));
        if (asked instanceof Value.MapValue(var first)
                && answered instanceof Value.MapValue(var second))
            return first.entrySet().stream()
                    .anyMatch(entry ->
                            differ(
                                    entry.getValue(),
                                    second.getOrDefault(entry.getKey(), Value.nil())));
        return asked.getClass().equals(answered.getClass()) && !asked.equals(answered);
    }

    private MalformedHistoryException contradiction(
            String field, Value asked, @Nullable Value answered) {
        return new MalformedHistoryException(
                completion.location(),
                String.format(
                        Locale.ROOT,
                        "process %s completes :%s with %s %s but invoked it with %s at %s",
                        completion.process(),
                        completion.function(),
                        field,
                        answered,
                        asked,
                        invocation.location()));
    }
}
