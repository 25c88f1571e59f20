package io.capstan.server.telemetry;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Writes the log lines of a process to standard error on a thread of its own, so that a stalled
/// reader of the log never blocks a node.
///
/// The queue holds [#MAX_QUEUED] lines. Further lines are dropped; once there is room, a line says
/// how many.
public final class AsyncLogHandler extends Handler {
    static final int MAX_QUEUED = 4_096;
    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    private final ArrayBlockingQueue<String> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
    private final AtomicLong dropped = new AtomicLong();
    private final PrintStream output;
    private final Thread writer;
    private volatile boolean closing;
    private volatile String owner = "";
    private volatile Consumer<LogRecord> copies = _ -> {};

    AsyncLogHandler(LogFormatter format, PrintStream to) {
        this.output = to;
        setFormatter(format);
        writer = Thread.ofPlatform().name("capstan-log").daemon().start(this::write);
    }

    /// Sends all log output of this process to standard error in this format, labelled with this
    /// node's name. Leaves out levels below `INFO`.
    public static void install(LogFormat format, String node) {
        install(format, node, Level.INFO);
    }

    /// The same, but only for warnings and errors.
    public static void installQuiet(LogFormat format, String node) {
        install(format, node, Level.WARNING);
    }

    private static void install(LogFormat format, String node, Level least) {
        LogManager.getLogManager().reset();
        Logger root = Logger.getLogger("");
        root.setLevel(least);
        AsyncLogHandler handler = new AsyncLogHandler(format.formatter(node), System.err);
        handler.owner = node;
        root.addHandler(handler);
    }

    /// From now on `buffer` also gets the lines that are no [LogEvent], such as those of libraries,
    /// if the process runs this node alone. Otherwise nothing says whose they are.
    static void copyPlainLines(String node, LogBuffer buffer) {
        for (Handler handler : Logger.getLogger("").getHandlers())
            if (handler instanceof AsyncLogHandler lines && lines.owner.equals(node))
                lines.copyPlainLinesTo(buffer);
    }

    void copyPlainLinesTo(LogBuffer buffer) {
        copies = line -> buffer.add(LogLine.of(line, owner));
    }

    @Override
    public void publish(LogRecord line) {
        if (!isLoggable(line)) return;
        if (LogFormatter.eventOf(line) == null) copies.accept(line);
        if (!queue.offer(getFormatter().format(line))) dropped.incrementAndGet();
    }

    private void write() {
        try {
            while (!closing || !queue.isEmpty()) {
                String line = queue.poll(CLOSE_TIMEOUT_MILLIS / 10, TimeUnit.MILLISECONDS);
                if (line != null) print(line);
                long lost = queue.isEmpty() ? dropped.getAndSet(0) : 0;
                if (lost > 0) print(getFormatter().format(droppedNotice(lost)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static LogRecord droppedNotice(long lines) {
        LogRecord line =
                new LogRecord(
                        Level.WARNING,
                        lines + " log lines were dropped because standard error was not read");
        line.setLoggerName("capstan.log");
        return line;
    }

    private void print(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        output.write(bytes, 0, bytes.length);
        output.flush();
    }

    @Override
    public void flush() {}

    /// Writes the waiting lines, for at most a second.
    @Override
    public void close() {
        closing = true;
        try {
            writer.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
