package io.capstan.checker.queue;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The operations of a queue, sorted by what they show. All lists are by invocation.
final class QueueHistory {
    /// The operations on one value.
    ///
    /// @param enqueues those that may have taken effect
    /// @param deliveries dequeues and drains, once for each time that they returned the value
    record Element(
            Value value,
            List<RecordedOperation> enqueues,
            List<RecordedOperation> failedEnqueues,
            List<RecordedOperation> deliveries) {}

    final Map<Value, Element> elements = new LinkedHashMap<>();

    /// Dequeues that found nothing, and drains that completed.
    final List<RecordedOperation> foundEmpty = new ArrayList<>();

    /// Dequeues and drains of unknown outcome, which may have taken elements with them.
    final List<RecordedOperation> uncertain = new ArrayList<>();

    QueueHistory(List<RecordedOperation> operations) throws MalformedHistoryException {
        for (RecordedOperation operation : operations) {
            switch (operation.function()) {
                case "enqueue" -> addEnqueue(operation);
                case "dequeue" -> addDequeue(operation);
                case "drain" -> addDrain(operation);
                default ->
                        throw operation.unknownFunction("queue", ":enqueue, :dequeue and :drain");
            }
        }
    }

    static boolean isDrain(RecordedOperation operation) {
        return operation.function().equals("drain");
    }

    private void addEnqueue(RecordedOperation enqueue) throws MalformedHistoryException {
        if (enqueue.argument().isNil()) throw enqueue.wrongArgument("an element as its :value");
        Element element = element(enqueue.argument());
        (enqueue.span().isFailed() ? element.failedEnqueues : element.enqueues).add(enqueue);
    }

    private void addDequeue(RecordedOperation dequeue) {
        switch (dequeue.span().outcome()) {
            case OK ->
                    (dequeue.result().isNil() ? foundEmpty : element(dequeue.result()).deliveries)
                            .add(dequeue);
            case INFO -> uncertain.add(dequeue);
            case FAIL -> {
                if (saysEmpty(dequeue.result())) foundEmpty.add(dequeue);
            }
        }
    }

    static boolean saysEmpty(Value result) {
        return List.of("empty", "exhausted").contains(result.plainText());
    }

    /// Some clients record each dequeue of a drain, and then the drain as `:exhausted`.
    private void addDrain(RecordedOperation drain) throws MalformedHistoryException {
        if (drain.span().isFailed()) return;
        (drain.span().isOk() ? foundEmpty : uncertain).add(drain);
        if (drain.result() instanceof Value.VectorValue(var values)) {
            values.forEach(value -> element(value).deliveries.add(drain));
        } else if (drain.result() instanceof Value.SetValue(var values)) {
            values.forEach(value -> element(value).deliveries.add(drain));
        } else if (drain.span().isOk() && !drain.result().isNil() && !saysEmpty(drain.result())) {
            throw drain.wrongResult("a list of elements");
        }
    }

    Element element(Value value) {
        return elements.computeIfAbsent(
                value,
                _ -> new Element(value, new ArrayList<>(1), new ArrayList<>(), new ArrayList<>(1)));
    }

    /// The last operation that found the queue empty, unless a later one found an element.
    Optional<RecordedOperation> finalDrain() {
        if (foundEmpty.isEmpty()) return Optional.empty();
        RecordedOperation last = foundEmpty.getLast();
        boolean refilled =
                elements.values().stream()
                        .flatMap(element -> element.deliveries.stream())
                        .anyMatch(delivery -> last.span().precedes(delivery.span()));
        return refilled ? Optional.empty() : Optional.of(last);
    }
}
