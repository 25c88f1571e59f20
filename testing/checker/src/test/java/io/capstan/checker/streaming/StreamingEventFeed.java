package io.capstan.checker.streaming;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.Value;
import java.util.Optional;

/// Passes recorded events of one register to the streaming checker.
final class StreamingEventFeed {
    private StreamingEventFeed() {}

    static Optional<LinearizabilityViolation> event(
            StreamingLinearizabilityChecker kv, Value key, HistoryEvent event) {
        long process = ((Value.IntegerValue) event.process()).number();
        return switch (event.type()) {
            case INVOKE -> {
                invoke(kv, key, process, event);
                yield Optional.empty();
            }
            case OK -> kv.ok(process, event.valueOrNil());
            case FAIL -> kv.fail(process);
            case INFO -> kv.info(process);
        };
    }

    private static void invoke(
            StreamingLinearizabilityChecker kv, Value key, long process, HistoryEvent event) {
        switch (event.function()) {
            case "read" -> kv.read(process, key);
            case "write" -> kv.write(process, key, event.valueOrNil());
            default -> {
                Value.VectorValue pair = (Value.VectorValue) event.valueOrNil();
                kv.cas(process, key, pair.elements().get(0), pair.elements().get(1));
            }
        }
    }
}
