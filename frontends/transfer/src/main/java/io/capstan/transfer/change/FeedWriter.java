package io.capstan.transfer.change;

import io.capstan.client.net.CapstanException;
import io.capstan.core.time.HybridTime;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Copies a feed to a stream.
///
/// Invariant: a cursor is saved only after all lines before it are flushed. So a reader that
/// resumes from the file may get lines again, but misses none.
///
/// @param withResolved whether resolved times get lines of their own
/// @param until it stops once it has all changes up to this time
/// @param waiting is told why the feed waits, whenever that changes
public record FeedWriter(
        OutputStream out,
        Optional<CursorFile> cursorFile,
        boolean withResolved,
        Optional<HybridTime> until,
        Consumer<String> waiting) {
    /// The stream takes no more, as when the reader of a pipe has ended.
    public static final class OutputFailure extends IOException {
        private static final long serialVersionUID = 1L;

        OutputFailure(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /// Each save costs two syncs.
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

    /// Throws a [CapstanException] if the feed ends, and any other [IOException] for the cursor's
    /// file.
    public void run(ChangeLines feed) throws IOException {
        save(feed);
        long savedNanos = System.nanoTime();
        HybridTime resolved = HybridTime.ZERO;
        Optional<String> obstacle = Optional.empty();
        while (until.map(resolved::compareTo).orElse(-1) < 0) {
            HybridTime known = resolved;
            ChangeLines.Batch batch = next(feed);
            Optional<HybridTime> news = batch.resolved().filter(time -> time.isAfter(known));
            write(batch.lines(), news);
            resolved = news.orElse(resolved);
            if (System.nanoTime() - savedNanos < SAVE_INTERVAL.toNanos() && !feed.hasGoneBack())
                continue;
            save(feed);
            savedNanos = System.nanoTime();
            Optional<String> now = feed.obstacle();
            if (!now.equals(obstacle)) now.ifPresent(waiting);
            obstacle = now;
        }
        save(feed);
    }

    private ChangeLines.Batch next(ChangeLines feed) throws IOException {
        try {
            return feed.next(SAVE_INTERVAL);
        } catch (CapstanException ended) {
            save(feed);
            throw ended;
        }
    }

    private void write(List<String> lines, Optional<HybridTime> resolved) throws OutputFailure {
        try {
            for (String line : lines) writeLine(line);
            if (withResolved && resolved.isPresent())
                writeLine(
                        "{\"resolved\":\""
                                + resolved.get().value()
                                + "\",\"ts_ms\":"
                                + resolved.get().millis()
                                + "}");
            out.flush();
        } catch (IOException e) {
            throw new OutputFailure(e);
        }
    }

    private void writeLine(String line) throws IOException {
        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private void save(ChangeLines feed) throws IOException {
        if (cursorFile.isPresent()) cursorFile.get().write(feed.cursor());
    }
}
