package io.capstan.cli.node;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.job.RemovalFormatter;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.JobEntry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Follows a job until it ends, and prints every change. The job continues if nobody watches it.
final class JobWatcher {
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final CapstanClient client;
    private final Terminal terminal;
    private final boolean json;
    private String lastLine = "";

    JobWatcher(CapstanClient client, Terminal terminal, boolean json) {
        this.client = client;
        this.terminal = terminal;
        this.json = json;
    }

    /// Prints the job's current state; empty if the catalog no longer has the job.
    private Optional<JobEntry> print(long id) {
        RemovalFormatter now = RemovalFormatter.of(client.catalog(ReadOptions.DEFAULT));
        Optional<JobEntry> found = now.jobs().stream().filter(job -> job.id() == id).findFirst();
        found.map(job -> json ? now.json(job) : now.line(job)).ifPresent(this::print);
        return found;
    }

    private void print(String line) {
        if (line.equals(lastLine)) return;
        lastLine = line;
        terminal.out().println(line);
        terminal.out().flush();
    }

    /// Prints the job's state once.
    void printOnce(JobEntry job) {
        var _ = print(job.id());
    }

    /// Waits until the job ends. Returns the exit code: 0 done, 1 failed, 2 unknown.
    int awaitEnd(JobEntry begun) {
        try {
            while (!Thread.interrupted()) {
                Optional<JobEntry> now = print(begun.id());
                if (now.isEmpty()) return stopWatching(begun, "the cluster no longer lists it");
                switch (now.get().state()) {
                    case DONE -> {
                        return ExitCode.OK;
                    }
                    case FAILED -> {
                        return ExitCode.FAILED;
                    }
                    case RUNNING -> LockSupport.parkNanos(this, PAUSE.toNanos());
                }
            }
            return stopWatching(begun, "interrupted");
        } catch (CapstanException e) {
            return stopWatching(begun, String.valueOf(e.getMessage()));
        }
    }

    private int stopWatching(JobEntry job, String why) {
        terminal.err()
                .println(
                        "capstan node: job "
                                + job.id()
                                + " continues, but its state is unknown ("
                                + why
                                + "); check it with: capstan node list");
        return ExitCode.UNKNOWN;
    }
}
