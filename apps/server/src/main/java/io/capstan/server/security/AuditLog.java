package io.capstan.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/// Appends changes and refusals to `audit.log` in the data folder, one JSON object per line. A
/// thread of its own writes them, and another syncs them.
///
/// Invariant: no line is missing unnoticed. Each says how many were lost before it, and a line
/// `gap` follows a run that has not closed the log.
public final class AuditLog implements AutoCloseable {
    /// What a line reports.
    public enum Event {
        CHANGE,
        LOGIN_REFUSED,
        REQUEST_REFUSED,
        GAP
    }

    /// Lines that wait for the disk; more are lost.
    private static final int MAX_WAITING = 4096;

    /// More are only counted, so that a flood of refusals does not crowd out the changes.
    private static final int MAX_REFUSALS_PER_SECOND = 20;

    /// A full file becomes `audit.log.1`, and so on; the oldest one is deleted.
    private static final long MAX_FILE_BYTES = 16 << 20;

    private static final int OLD_FILES = 7;

    /// The rest of a longer description is cut.
    private static final int MAX_DETAIL_LENGTH = 4096;

    /// A change waits until the kernel has its line, which then survives the process. After this
    /// time it goes on, because the caller may be the node's loop.
    private static final long MAX_WAIT_MILLIS = 50;

    /// Exists while lines may be written.
    private static final String OPEN_MARK = "audit.open";

    /// One waiting sync serves all lines.
    private final ExecutorService syncer =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(1),
                    Thread.ofPlatform().name("capstan-audit-sync").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private volatile boolean isSlow;
    private boolean isMarked;
    private final Path folder;
    private final AtomicLong lost = new AtomicLong();
    private final ExecutorService writer =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().name("capstan-audit").daemon().factory(),
                    (_, _) -> lost.incrementAndGet());
    private long second;
    private int refusalsInSecond;
    private boolean failing;

    AuditLog(Path folder) {
        this.folder = folder;
    }

    public void record(Event event, Caller caller, String detail) {
        Instant now = Instant.now();
        String shown = detail.substring(0, Math.min(detail.length(), MAX_DETAIL_LENGTH));
        if (event == Event.CHANGE) await(writer.submit(() -> write(now, event, caller, shown)));
        else if (hasRoomForRefusal(now)) writer.execute(() -> write(now, event, caller, shown));
        else lost.incrementAndGet();
    }

    private void await(Future<?> written) {
        if (isSlow) return;
        try {
            var _ = written.get(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException _) {
            isSlow = true;
        }
    }

    /// Call it once the node owns its data folder.
    void open() {
        writer.execute(this::markOpen);
    }

    private void markOpen() {
        if (isMarked) return;
        isMarked = true;
        try {
            Files.createFile(folder.resolve(OPEN_MARK));
            sync(folder);
        } catch (FileAlreadyExistsException _) {
            write(
                    Instant.now(),
                    Event.GAP,
                    Caller.INTERNAL,
                    "the node did not stop in order; if its machine or disk failed, the last lines before this one may be missing");
        } catch (IOException e) {
            isMarked = false;
            logFailure(e);
        }
    }

    private static void sync(Path path) {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        } catch (NoSuchFileException _) {
            // It was rotated, and synced before that.
        } catch (IOException e) {
            logFailure(e);
        }
    }

    private static void logFailure(IOException e) {
        System.getLogger("capstan.audit")
                .log(System.Logger.Level.ERROR, "cannot write the audit log: " + IoErrorText.of(e));
    }

    private synchronized boolean hasRoomForRefusal(Instant now) {
        if (now.getEpochSecond() != second) refusalsInSecond = 0;
        second = now.getEpochSecond();
        return ++refusalsInSecond <= MAX_REFUSALS_PER_SECOND;
    }

    private void write(Instant time, Event event, Caller caller, String detail) {
        if (!failing) markOpen();
        long lostBefore = lost.getAndSet(0);
        JsonObject out = new JsonObject();
        out.put("time", time.toString());
        out.put("event", event.name().toLowerCase(Locale.ROOT));
        out.put("user", caller.user());
        out.put("port", caller.port());
        out.put("address", caller.address());
        out.put("detail", detail);
        if (lostBefore > 0) out.put("lost", lostBefore);
        if (!append(JsonOutput.STANDARD.print(out) + "\n")) lost.addAndGet(lostBefore + 1);
    }

    private boolean append(String line) {
        try {
            if (file(0).toFile().length() >= MAX_FILE_BYTES) rotate();
            Files.write(
                    file(0),
                    line.getBytes(UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            failing = false;
            isSlow = false;
            syncer.execute(() -> sync(file(0)));
        } catch (IOException e) {
            if (!failing) logFailure(e);
            failing = true;
        }
        return !failing;
    }

    private void rotate() throws IOException {
        sync(file(0));
        for (int age = OLD_FILES; age > 0; age--)
            if (Files.exists(file(age - 1)))
                Files.move(file(age - 1), file(age), StandardCopyOption.REPLACE_EXISTING);
    }

    private Path file(int age) {
        return folder.resolve(age == 0 ? "audit.log" : "audit.log." + age);
    }

    @Override
    public void close() {
        writer.close();
        syncer.close();
        if (isMarked && lost.get() == 0) {
            var _ = folder.resolve(OPEN_MARK).toFile().delete();
        }
    }

    /// A change that a service of the node has answered.
    public void recordChange(Caller caller, String what, NodeOutcome outcome) {
        if (outcome instanceof Refusal refused)
            record(Event.REQUEST_REFUSED, caller, "refused with " + refused.code() + ": " + what);
        else
            record(
                    Event.CHANGE,
                    caller,
                    (outcome instanceof Outcome.Done ? "done: " : "unknown: ") + what);
    }
}
