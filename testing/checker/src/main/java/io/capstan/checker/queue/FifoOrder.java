package io.capstan.checker.queue;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.report.Anomaly;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the order of a queue whose elements are all different, and were each delivered at most
/// once and not before their enqueue.
///
/// Such a history is linearizable unless an element overtook another, or the queue was found empty
/// while it never was (Henzinger, Sezgin & Vafeiadis 2013). Dequeues of unknown outcome take the
/// oldest undelivered elements, which explains the most.
final class FifoOrder {
    /// Elements listed for one wrongly empty result; of more, the first.
    private static final int MAX_SHOWN = 10;

    /// An element is certainly in the queue from the end of its enqueue until its removal begins.
    private record Stay(RecordedOperation enqueue, @Nullable RecordedOperation removal) {
        long until() {
            return removal == null ? OperationSpan.NEVER : removal.span().invoked();
        }

        List<RecordedOperation> operations() {
            return removal == null ? List.of(enqueue) : List.of(enqueue, removal);
        }
    }

    private final QueueHistory history;

    /// By event: of the elements enqueued until then, the one that stays longest.
    private final TreeMap<Long, Stay> longest = new TreeMap<>();

    FifoOrder(QueueHistory history) {
        this.history = history;
        Deque<RecordedOperation> uncertain = new ArrayDeque<>(history.uncertain);
        long until = Long.MIN_VALUE;
        for (RecordedOperation enqueue :
                history.elements.values().stream()
                        .flatMap(element -> element.enqueues().stream())
                        .filter(o -> o.span().isOk())
                        .sorted(Comparator.comparingLong(o -> o.span().completed()))
                        .toList()) {
            List<RecordedOperation> deliveries = history.element(enqueue.argument()).deliveries();
            Stay stay =
                    new Stay(
                            enqueue,
                            deliveries.isEmpty() ? take(uncertain) : deliveries.getFirst());
            if (stay.until() > until) longest.put(enqueue.span().completed(), stay);
            until = Math.max(until, stay.until());
        }
    }

    /// A drain can take any number of elements.
    private static @Nullable RecordedOperation take(Deque<RecordedOperation> uncertain) {
        return !uncertain.isEmpty() && QueueHistory.isDrain(uncertain.getFirst())
                ? uncertain.getFirst()
                : uncertain.pollFirst();
    }

    List<Anomaly> anomalies() {
        Stream<Anomaly> reordered =
                Stream.concat(
                        history.elements.values().stream()
                                .flatMap(element -> overtaking(element).stream()),
                        history.foundEmpty.stream()
                                .flatMap(drain -> reorderedWithin(drain).stream()));
        Stream<Anomaly> empty =
                history.foundEmpty.stream().flatMap(dequeue -> wronglyEmpty(dequeue).stream());
        return Stream.concat(reordered.findFirst().stream(), empty.findFirst().stream()).toList();
    }

    private Optional<Anomaly> overtaking(QueueHistory.Element element) {
        if (element.deliveries().isEmpty()) return Optional.empty();
        RecordedOperation enqueue = element.enqueues().getFirst();
        RecordedOperation delivery = element.deliveries().getFirst();
        return Optional.ofNullable(longest.lowerEntry(enqueue.span().invoked()))
                .map(Map.Entry::getValue)
                .filter(older -> delivery.span().completed() < older.until())
                .map(older -> reordered(older, enqueue, delivery));
    }

    private Optional<Anomaly> reorderedWithin(RecordedOperation drain) {
        if (!(drain.result() instanceof Value.VectorValue(var values))) return Optional.empty();
        @Nullable RecordedOperation newest = null;
        for (Value value : values) {
            RecordedOperation enqueue = history.element(value).enqueues().getFirst();
            if (newest == null || newest.span().invoked() < enqueue.span().invoked())
                newest = enqueue;
            if (enqueue.span().precedes(newest.span()))
                return Optional.of(reordered(new Stay(enqueue, drain), newest, drain));
        }
        return Optional.empty();
    }

    private static Anomaly reordered(
            Stay older, RecordedOperation enqueue, RecordedOperation delivery) {
        return Anomaly.of(
                "reordered",
                List.of(
                        delivery.describeWithEvents()
                                + " returned "
                                + enqueue.argument().abbreviated()
                                + " while "
                                + older.enqueue.argument().abbreviated()
                                + ", which was enqueued before it, was still in the queue."),
                Stream.concat(older.operations().stream(), Stream.of(enqueue, delivery)).toList());
    }

    private Optional<Anomaly> wronglyEmpty(RecordedOperation dequeue) {
        List<Stay> cover = new ArrayList<>();
        for (long event = dequeue.span().invoked();
                event < dequeue.span().completed();
                event = cover.getLast().until()) {
            Map.Entry<Long, Stay> present = longest.lowerEntry(event);
            if (present == null || present.getValue().until() <= event) return Optional.empty();
            cover.add(present.getValue());
        }
        Value elements =
                new Value.VectorValue(cover.stream().map(stay -> stay.enqueue.argument()).toList());
        return Optional.of(
                Anomaly.of(
                        "wrongly-empty",
                        List.of(
                                dequeue.describeWithEvents()
                                        + " found the queue empty, but at each moment it held one of "
                                        + elements.abbreviated()
                                        + "."),
                        Stream.concat(
                                        cover.stream()
                                                .limit(MAX_SHOWN)
                                                .flatMap(stay -> stay.operations().stream()),
                                        Stream.of(dequeue))
                                .toList()));
    }
}
