package io.capstan.redis.pubsub;

import io.capstan.core.time.HybridTime;
import io.capstan.redis.store.Event;
import java.util.ArrayDeque;
import java.util.List;

/// The messages that a node has passed on last, from one database.
///
/// A subscription takes a round trip to begin. Celery does not wait for that: it subscribes to a
/// task's result, and sends the task on another connection. So a new subscription also gets the
/// messages that are, by the hybrid clocks, later than the arrival of its command.
final class RecentMessages {
    /// Beyond either limit, the oldest go. The time covers an election.
    private static final long MAX_AGE_MILLIS = 15_000;

    private static final long MAX_BYTES = 2 << 20;

    /// What an event takes in memory beside its bytes.
    private static final int OVERHEAD = 160;

    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private long bytes;

    void add(Event event) {
        events.add(event.compact());
        bytes += bytesOf(event);
        while (bytes > MAX_BYTES
                || events.getFirst().time().millis() < event.time().millis() - MAX_AGE_MILLIS) {
            bytes -= bytesOf(events.removeFirst());
            if (events.isEmpty()) return;
        }
    }

    /// In their order.
    List<Event> after(HybridTime time) {
        return events.reversed().stream()
                .takeWhile(event -> event.time().isAfter(time))
                .toList()
                .reversed();
    }

    private static long bytesOf(Event event) {
        return OVERHEAD + (long) event.name().length() + event.payload().length();
    }
}
