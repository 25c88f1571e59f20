package io.capstan.verify.live;

import io.capstan.verify.live.host.ChildProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// One node as an operating system process, which can be started, stopped, killed and restarted on
/// the same folder.
///
/// It signals only processes that it started. The output goes to `NAME.log` in the run's folder.
public class NodeProcess implements AutoCloseable {
    private static final String READY = "ready";

    /// A node that is not blocked is ready, or has exited, much sooner.
    private static final long PATIENCE_SECONDS = 90;

    /// A node normally shuts down sooner; after this time it is killed.
    private static final long DRAIN_SECONDS = 30;

    private static final int SHOWN_LINES = 12;

    private final String name;
    private final Path log;
    private volatile @Nullable Process process;
    private volatile CompletableFuture<String> readyLine = new CompletableFuture<>();
    private volatile long logStart;
    private volatile boolean stopped;

    public NodeProcess(String name, Path folder) {
        this.name = name;
        this.log = folder.resolve(name + ".log");
    }

    public String name() {
        return name;
    }

    /// Starts it; does not wait.
    public synchronized void launch(ProcessBuilder builder) {
        if (isAlive()) throw new LiveRunException(name + " is running already");
        try {
            builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // The user's shell may be set up for a secure cluster, and this one is not.
            builder.environment().remove("CAPSTAN_CERTS");
            // Nodes refuse settings that they do not know.
            builder.environment().remove(FreePorts.FIRST_VARIABLE);
            builder.environment().remove(FreePorts.COUNT_VARIABLE);
            logStart = log.toFile().length();
            Process started = ChildProcesses.start(builder);
            started.getOutputStream().close();
            process = started;
            stopped = false;
            CompletableFuture<String> promise = new CompletableFuture<>();
            readyLine = promise;
            Thread.ofPlatform().daemon().start(() -> listen(started, promise));
        } catch (IOException e) {
            throw new LiveRunException(name + " cannot be started: " + e.getMessage(), e);
        }
    }

    private static void listen(Process started, CompletableFuture<String> promise) {
        try (BufferedReader lines = started.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine())
                if (line.startsWith(READY)) promise.complete(line);
        } catch (IOException e) {
            // The process has exited.
        }
        promise.complete("");
    }

    /// Waits for the line with which the node reports that it is ready; empty if it exits first.
    public String readyLine() {
        return await(readyLine, "did not become ready");
    }

    public void awaitReady() {
        if (readyLine().isEmpty()) throw new LiveRunException(withLog("did not become ready"));
    }

    /// Waits for the exit.
    public int exitCode() {
        return await(started().onExit(), "did not exit").exitValue();
    }

    private <T> T await(Future<T> event, String otherwise) {
        try {
            return event.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LiveRunException("interrupted while waiting for " + name, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new LiveRunException(withLog(otherwise), e);
        }
    }

    /// The node's name, `event`, and the last lines of the log.
    public String withLog(String event) {
        List<String> lines = log().lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
        return name + " " + event + "; the end of its log:\n" + String.join("\n", last);
    }

    /// What the node has written to standard error since its last start.
    public String log() {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(logStart);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    private Process started() {
        Process last = process;
        if (last == null) throw new LiveRunException(name + " was never started");
        return last;
    }

    public long pid() {
        return started().pid();
    }

    public boolean isAlive() {
        return process != null && started().isAlive();
    }

    /// Sends SIGKILL and waits for the exit. Returns false if the process was not running.
    public synchronized boolean kill() {
        if (!isAlive()) return false;
        started().destroyForcibly();
        exitsInTime();
        return true;
    }

    /// Sends SIGTERM and waits for the exit. Returns false if the process had to be killed.
    public synchronized boolean terminate() {
        if (!isAlive()) return true;
        if (stopped) resume();
        started().destroy();
        return exitsInTime() || !kill();
    }

    private boolean exitsInTime() {
        try {
            return started().waitFor(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// SIGSTOP.
    public synchronized void pause() {
        if (!isAlive()) return;
        ProcessSignal.STOP.sendTo(started());
        stopped = true;
    }

    /// SIGCONT.
    public synchronized void resume() {
        if (!isAlive()) return;
        ProcessSignal.CONT.sendTo(started());
        stopped = false;
    }

    boolean isStopped() {
        return stopped;
    }

    @Override
    public void close() {
        kill();
    }
}
