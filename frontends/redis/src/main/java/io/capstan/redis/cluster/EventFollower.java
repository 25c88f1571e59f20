package io.capstan.redis.cluster;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.redis.program.Events;
import io.capstan.redis.store.Event;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the events of one database for all clients of a node, while some client needs them. Its
/// query waits at the leader, and continues at the next one.
public final class EventFollower {
    private static final int WAIT_MILLIS = 5_000;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// A party that the events concern.
    public interface Listener {
        boolean needsEvents();

        void received(Event event);

        /// Events were removed before this node could read them.
        void eventsWereLost();
    }

    private record Barrier(long position, Promise<Promise.Nothing> reached) {}

    private final GatewayNode node;
    private final DatabaseTable table;
    private final List<Listener> listeners = new ArrayList<>();
    private final List<Barrier> barriers = new ArrayList<>();
    private boolean isRunning;
    private long startedAfter;
    private long position;

    EventFollower(GatewayNode node, DatabaseTable table) {
        this.node = node;
        this.table = table;
    }

    public void add(Listener listener) {
        listeners.add(listener);
    }

    /// Starts after this position, unless it runs. False if it has started after a later one.
    public boolean followAfter(long wanted) {
        if (isRunning) return startedAfter <= wanted;
        isRunning = true;
        startedAfter = position = wanted;
        node.loop().execute(this::poll);
        return true;
    }

    /// Ends once the listeners have had all events up to this position, or none needs them.
    public Promise<Promise.Nothing> reach(long wanted) {
        followAfter(wanted);
        if (position >= wanted) return Promise.done();
        barriers.add(new Barrier(wanted, new Promise<>()));
        return barriers.getLast().reached;
    }

    private void poll() {
        isRunning = listeners.stream().anyMatch(Listener::needsEvents);
        Optional<TableEntry> entry = table.entry();
        if (!isRunning || entry.isEmpty()) {
            release(Long.MAX_VALUE);
            if (isRunning) pollLater();
            return;
        }
        long awaited = barriers.stream().mapToLong(Barrier::position).max().orElse(0);
        node.cluster()
                .submit(
                        entry.get().id(),
                        Consistency.LINEARIZABLE,
                        new Query.Program(Events.after(position), WAIT_MILLIS))
                .whenDone(done -> answered(done, awaited), RequestFailure.class, _ -> pollLater());
    }

    private void pollLater() {
        var _ = node.loop().schedule(RETRY_DELAY, this::poll);
    }

    private void answered(Outcome.Done done, long awaited) {
        node.loop().execute(this::poll);
        if (!(done.result() instanceof Result.ProgramOutput(Bytes output)) || output.isEmpty()) {
            // A barrier beyond the latest event is of a history that a restore has ended.
            release(awaited);
            return;
        }
        Events events = Events.decode(output);
        position = events.until();
        boolean isDelivered = false;
        try {
            if (events.areIncomplete()) listeners.forEach(Listener::eventsWereLost);
            for (Event event : events.events())
                for (Listener each : listeners) each.received(event);
            isDelivered = true;
        } finally {
            // The loop survives even a full heap, and the position has passed these events.
            if (!isDelivered) listeners.forEach(Listener::eventsWereLost);
            release(position);
        }
    }

    private void release(long until) {
        List<Barrier> passed = barriers.stream().filter(each -> each.position <= until).toList();
        barriers.removeIf(each -> each.position <= until);
        for (Barrier each : passed) each.reached.complete(Promise.Nothing.NOTHING);
    }
}
