package io.capstan.server.telemetry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// The newest log lines of a node, for `/logs` and for the export.
///
/// Beyond [#MAX_LINES] or [#MAX_BYTES] the oldest lines are dropped. Any thread writes, and waits
/// only for the few assignments of another writer; readers take no lock.
final class LogBuffer {
    static final int MAX_LINES = 4_096;
    static final int MAX_BYTES = 2 << 20;

    /// A longer body or field is cut off.
    static final int MAX_TEXT_CHARS = 2_000;

    /// How many earlier runs' cursors stay valid; an older one counts as that of a crashed run.
    private static final int MAX_EARLIER_RUNS = 64;

    private final String incarnation = Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final LogClock clock;
    private volatile Ring<StampedLine> ring = new Ring<>(MAX_LINES);
    private volatile List<LogCursor> earlierEnds = List.of();
    private long bytes;

    LogBuffer(LogClock clock) {
        this.clock = clock;
    }

    void add(LogLine line) {
        LogLine kept = shortened(line);
        synchronized (this) {
            append(new StampedLine(clock.stamp(), kept));
        }
    }

    private void append(StampedLine line) {
        bytes += bytes(line.line());
        while (ring.isFull() || (bytes > MAX_BYTES && !ring.isEmpty()))
            bytes -= bytes(ring.removeOldest().line());
        ring.add(line);
    }

    private static LogLine shortened(LogLine line) {
        Map<String, Object> fields = new LinkedHashMap<>(line.fields());
        fields.replaceAll((_, value) -> value instanceof String text ? shortened(text) : value);
        return new LogLine(
                line.time(),
                line.severity(),
                line.node(),
                line.logger(),
                line.event(),
                shortened(line.body()),
                fields);
    }

    private static String shortened(String text) {
        if (text.length() <= MAX_TEXT_CHARS) return text;
        boolean splitsPair = Character.isHighSurrogate(text.charAt(MAX_TEXT_CHARS - 1));
        return text.substring(0, splitsPair ? MAX_TEXT_CHARS - 1 : MAX_TEXT_CHARS) + "...";
    }

    /// The size of the line's own texts in memory, at most.
    private static long bytes(LogLine line) {
        long chars = line.body().length();
        for (Object value : line.fields().values())
            if (value instanceof String text) chars += text.length();
        return Character.BYTES * chars;
    }

    Ring.Slice<StampedLine> since(long from) {
        return ring.since(from);
    }

    /// The number of this run's first line.
    long firstOfThisRun() {
        return earlierEnds.isEmpty() ? 0 : earlierEnds.getLast().lines();
    }

    /// The lines after this cursor. The page's cursor has the same trace points if it is from this
    /// run, and otherwise none.
    LogPage after(LogCursor cursor) {
        boolean isOwn = cursor.incarnation().equals(incarnation);
        Optional<Long> from = isOwn ? Optional.of(cursor.lines()) : continuationOf(cursor);
        Ring.Slice<StampedLine> found = ring.since(from.orElse(0L));
        return new LogPage(
                new LogCursor(incarnation, found.next(), isOwn ? cursor.tracePoints() : 0),
                found.missed(),
                from.isEmpty() && !cursor.equals(LogCursor.START),
                found.items());
    }

    /// A run may have served further lines after it saved its log; this run reuses their numbers.
    private Optional<Long> continuationOf(LogCursor cursor) {
        return earlierEnds.stream()
                .filter(end -> end.incarnation().equals(cursor.incarnation()))
                .map(end -> Math.min(end.lines(), cursor.lines()))
                .findFirst();
    }

    SavedLog save() {
        Ring.Slice<StampedLine> all = ring.since(0);
        List<LogCursor> ends = new ArrayList<>(earlierEnds);
        ends.add(new LogCursor(incarnation, all.next(), 0));
        return new SavedLog(
                ends.subList(Math.max(0, ends.size() - MAX_EARLIER_RUNS), ends.size()),
                all.items());
    }

    /// Puts the saved lines before those of this run. Call it before the first reader comes.
    synchronized void restore(SavedLog saved) {
        List<StampedLine> own = ring.since(0).items();
        ring = new Ring<>(MAX_LINES, saved.first());
        bytes = 0;
        earlierEnds = saved.ends();
        saved.lines().forEach(this::append);
        own.forEach(this::append);
    }
}
