package io.capstan.server.telemetry;

import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Writes a node's log events, to the logger and to the [LogBuffer]. Of each kind it writes at most
/// [#MAX_PER_WINDOW] lines within [#WINDOW_NANOS]; it counts the others, and the next line of that
/// kind says how many were suppressed.
public final class LogEvents {
    static final int MAX_PER_WINDOW = 20;
    static final long WINDOW_NANOS = 10_000_000_000L;

    /// How many events of each kind [#recent] keeps, so that many elections do not hide their
    /// cause.
    private static final int MAX_RECENT = 2;

    /// The lines of one kind in the current window.
    private static final class RateLimit {
        private long windowEndNanos = Long.MIN_VALUE;
        private int written;
        private int suppressedLines;
    }

    private final String node;
    private final LogBuffer buffer;
    private final System.Logger log;
    private final Map<LogEventKind, ArrayDeque<RecentEvent>> recent =
            new EnumMap<>(LogEventKind.class);
    private final Map<LogEventKind, RateLimit> limits = new EnumMap<>(LogEventKind.class);
    private final AtomicLong suppressed = new AtomicLong();

    LogEvents(String node, LogBuffer buffer) {
        this.node = node;
        this.buffer = buffer;
        log = System.getLogger("capstan." + node);
    }

    void log(LogEvent event) {
        log(event, null);
    }

    void log(LogEvent event, @Nullable Throwable why) {
        LogEvent told = admit(event, System.nanoTime());
        if (told == null) return;
        if (told.kind() != LogEventKind.REQUEST_TRACED) keep(told);
        buffer.add(LogLine.of(told, why, node));
        // The event is a parameter in both cases: a logger takes parameters or an exception, not
        // both.
        if (why == null) log.log(told.kind().level(), "{0}", told);
        else log.log(told.kind().level(), "{0}", told, why);
    }

    private synchronized @Nullable LogEvent admit(LogEvent event, long nowNanos) {
        RateLimit of = limits.computeIfAbsent(event.kind(), _ -> new RateLimit());
        if (of.windowEndNanos <= nowNanos) {
            of.windowEndNanos = nowNanos + WINDOW_NANOS;
            of.written = 0;
        }
        if (of.written++ >= MAX_PER_WINDOW) {
            of.suppressedLines++;
            suppressed.incrementAndGet();
            return null;
        }
        LogEvent told =
                of.suppressedLines == 0 ? event : event.with("suppressed", of.suppressedLines);
        of.suppressedLines = 0;
        return told;
    }

    private synchronized void keep(LogEvent event) {
        ArrayDeque<RecentEvent> ofKind =
                recent.computeIfAbsent(event.kind(), _ -> new ArrayDeque<>());
        if (ofKind.size() == MAX_RECENT) ofKind.removeFirst();
        ofKind.add(
                new RecentEvent(
                        System.currentTimeMillis(), event.kind().level().name(), event.message()));
    }

    synchronized List<RecentEvent> recent() {
        return recent.values().stream().flatMap(ArrayDeque::stream).toList();
    }

    /// The number of suppressed lines.
    long suppressed() {
        return suppressed.get();
    }
}
