package io.capstan.console.http;

import io.capstan.server.admin.AdminResponse;
import io.capstan.server.admin.EventStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Sends the same events to all viewers of a page. Its thread exists only while there are viewers,
/// and computes each event once, however many they are.
public final class EventFeed {
    /// Further viewers are refused, so that health checks still get connections to the admin port.
    private static final int MAX_VIEWERS = 32;

    /// Where the events come from. One thread at a time calls it.
    public interface Source {
        /// The present state, for [Json#print].
        Object next();

        Duration interval();

        /// The last viewer has left.
        default void idle() {}
    }

    private final Source source;
    private final Object sourceLock = new Object();
    private final List<EventStream> viewers = new ArrayList<>();
    private @Nullable Thread thread;
    private Optional<String> latest = Optional.empty();

    public EventFeed(Source source) {
        this.source = source;
    }

    public synchronized AdminResponse subscribe() {
        if (isFull())
            throw RequestRefusedException.busy(
                    MAX_VIEWERS
                            + " pages watch this node, which is the limit; close one, or use another node");
        return AdminResponse.events(this::add);
    }

    private boolean isFull() {
        return viewers.stream().filter(EventStream::isOpen).count() >= MAX_VIEWERS;
    }

    private synchronized void add(EventStream viewer) {
        if (isFull()) viewer.close();
        if (viewers.isEmpty())
            thread = Thread.ofPlatform().daemon().name("capstan-console").start(this::run);
        viewers.add(viewer);
        latest.ifPresent(viewer::send);
    }

    /// Sends the next event without waiting for the end of the interval.
    public synchronized void publishSoon() {
        LockSupport.unpark(thread);
    }

    private void run() {
        synchronized (sourceLock) {
            do {
                publishNext();
                LockSupport.parkNanos(source.interval().toNanos());
            } while (hasViewers());
            source.idle();
        }
    }

    private void publishNext() {
        try {
            publish(Json.print(source.next()));
        } catch (RuntimeException e) {
            System.getLogger("capstan.console")
                    .log(System.Logger.Level.WARNING, "cannot update the console", e);
            disconnectAll();
        }
    }

    private synchronized void publish(String event) {
        latest = Optional.of(event);
        viewers.forEach(viewer -> viewer.send(event));
    }

    private synchronized void disconnectAll() {
        latest = Optional.empty();
        viewers.forEach(EventStream::close);
    }

    private synchronized boolean hasViewers() {
        viewers.removeIf(viewer -> !viewer.isOpen());
        if (viewers.isEmpty()) latest = Optional.empty();
        return !viewers.isEmpty();
    }
}
