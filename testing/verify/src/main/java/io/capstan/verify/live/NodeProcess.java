package io.capstan.verify.live;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// One node as an operating system process, which can be started, stopped, killed and restarted on
/// the same folder.
///
/// It signals only processes that it started. The output goes to `NAME.log` in the run's folder.
final class NodeProcess {
    private static final String READY = "ready";

    /// A node that is not blocked is ready much sooner.
    private static final long READY_SECONDS = 60;

    /// A node normally shuts down sooner; after this time it is killed.
    private static final long DRAIN_SECONDS = 15;

    private final String name;
    private final Path log;
    private @Nullable Process process;
    private CompletableFuture<Void> ready = new CompletableFuture<>();
    private boolean stopped;

    NodeProcess(String name, Path folder) {
        this.name = name;
        this.log = folder.resolve(name + ".log");
    }

    String name() {
        return name;
    }

    /// Starts it; does not wait.
    synchronized void start(List<String> command) {
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // The user's shell may be set up for a secure cluster, and this one is not.
            builder.environment().remove("CAPSTAN_CERTS");
            // Nodes refuse settings that they do not know.
            builder.environment().remove(FreePorts.FIRST_VARIABLE);
            builder.environment().remove(FreePorts.COUNT_VARIABLE);
            Process started = builder.start();
            started.getOutputStream().close();
            process = started;
            stopped = false;
            CompletableFuture<Void> promise = new CompletableFuture<>();
            ready = promise;
            Thread.ofVirtual().start(() -> listen(started, promise));
        } catch (IOException e) {
            throw new LiveRunException(name + " cannot be started: " + e.getMessage(), e);
        }
    }

    private void listen(Process started, CompletableFuture<Void> promise) {
        try (BufferedReader lines = started.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine())
                if (line.startsWith(READY)) promise.complete(null);
        } catch (IOException e) {
            // The process has exited; the future fails below.
        }
        promise.completeExceptionally(new LiveRunException(name + " exited before it was ready"));
    }

    /// Waits for the line with which the node reports that it is ready.
    void awaitReady() throws InterruptedException {
        CompletableFuture<Void> promise;
        synchronized (this) {
            promise = ready;
        }
        try {
            promise.get(READY_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new LiveRunException(
                    name + " did not become ready; the end of its log:\n" + tail(), e);
        }
    }

    private String tail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 12), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /// Sends SIGKILL and waits for the exit. Returns false if the process was not running.
    synchronized boolean kill() throws InterruptedException {
        if (process == null || !process.isAlive()) return false;
        process.destroyForcibly();
        process.waitFor(10, TimeUnit.SECONDS);
        return true;
    }

    /// Sends SIGTERM and waits for the exit. Returns false if the process had to be killed.
    synchronized boolean terminate() throws InterruptedException {
        if (process == null || !process.isAlive()) return true;
        if (stopped) resume();
        process.destroy();
        if (process.waitFor(DRAIN_SECONDS, TimeUnit.SECONDS)) return true;
        kill();
        return false;
    }

    /// SIGSTOP.
    synchronized void pause() {
        if (process == null || !process.isAlive()) return;
        ProcessSignal.STOP.sendTo(process);
        stopped = true;
    }

    /// SIGCONT.
    synchronized void resume() {
        if (process == null || !process.isAlive()) return;
        ProcessSignal.CONT.sendTo(process);
        stopped = false;
    }

    synchronized boolean isStopped() {
        return stopped;
    }
}
