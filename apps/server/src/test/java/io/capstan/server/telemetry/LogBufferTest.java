package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the limits of a node's recent log, and its cursors across restarts.
class LogBufferTest {
    @TempDir Path folder;
    private final LogBuffer log = newBuffer();

    static LogBuffer newBuffer() {
        return new LogBuffer(new LogClock());
    }

    static void add(LogBuffer to, String body) {
        to.add(LogLine.of(LogEvent.of(LogEventKind.NODE_READY, body).with("term", 7L), null, "n1"));
    }

    private static List<String> bodies(LogPage page) {
        return page.lines().stream().map(one -> one.line().body()).toList();
    }

    private Path file() {
        return folder.resolve("saved");
    }

    private LogBuffer restarted(LogBuffer stopped) throws IOException {
        stopped.save().write(file());
        LogBuffer next = newBuffer();
        add(next, "starts");
        SavedLog.take(file()).ifPresent(next::restore);
        return next;
    }

    @Test
    void aCursorContinuesAfterItsPage() {
        add(log, "a");
        LogCursor cursor = log.after(LogCursor.START).next();
        add(log, "b");
        assertThat(bodies(log.after(cursor))).containsExactly("b");
    }

    @Test
    void aPageSurvivesJson() {
        add(log, "\"a\"\n");
        LogPage page = log.after(LogCursor.START);
        assertThat(LogPage.parse(page.json())).contains(page);
    }

    @Test
    void linesBeyondTheCountAreDroppedAndCounted() {
        for (int i = 0; i < LogBuffer.MAX_LINES + 3; i++) add(log, "line " + i);
        LogPage page = log.after(LogCursor.START);
        assertThat(page.dropped()).isEqualTo(3);
        assertThat(bodies(page)).hasSize(LogBuffer.MAX_LINES).startsWith("line 3");
    }

    @Test
    void longLinesAreCutAndDroppedBeyondTheBytes() {
        for (int i = 0; i < 600; i++) add(log, "x".repeat(5_000));
        LogPage page = log.after(LogCursor.START);
        int fitting = LogBuffer.MAX_BYTES / (2 * (LogBuffer.MAX_TEXT_CHARS + "...".length()));
        assertThat(page.lines()).hasSize(fitting);
        assertThat(page.dropped()).isEqualTo(600 - fitting);
    }

    @Test
    void theMessageOfAnExceptionIsNotKept() {
        new LogEvents("quiet", log)
                .log(LogEvent.of(LogEventKind.NODE_READY, "a"), new IOException("secret"));
        assertThat(log.after(LogCursor.START).json())
                .contains("java.io.IOException")
                .doesNotContain("secret");
    }

    @Test
    void orderlyRestartsNeitherLoseNorRepeatLines() throws IOException {
        add(log, "read");
        LogCursor cursor = log.after(LogCursor.START).next();
        add(log, "stops");
        LogPage page = restarted(restarted(log)).after(cursor);
        assertThat(bodies(page)).containsExactly("stops", "starts", "starts");
        assertThat(page.interrupted()).isFalse();
    }

    @Test
    void aLineReadAfterTheSaveHidesNoLineOfTheNextRun() throws IOException {
        LogBuffer next = restarted(log);
        add(log, "late");
        assertThat(bodies(next.after(log.after(LogCursor.START).next()))).containsExactly("starts");
    }

    @Test
    void aCrashIsReportedAndRepeatsNoLine() throws IOException {
        LogCursor cursor = restarted(log).after(LogCursor.START).next();
        assertThat(SavedLog.take(file())).isEmpty();
        LogBuffer afterCrash = newBuffer();
        add(afterCrash, "new");
        assertThat(bodies(afterCrash.after(cursor))).containsExactly("new");
        assertThat(afterCrash.after(cursor).interrupted()).isTrue();
    }

    @Test
    void aDamagedFileIsIgnored() throws IOException {
        add(log, "a");
        log.save().write(file());
        String whole = Files.readString(file());
        for (int length = 0; length < whole.length(); length++) {
            Files.writeString(file(), whole.substring(0, length));
            assertThat(SavedLog.take(file())).as(whole.substring(0, length)).isEmpty();
        }
    }
}
