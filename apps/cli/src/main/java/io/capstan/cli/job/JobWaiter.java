package io.capstan.cli.job;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Follows a job until it ends, and prints every change. The job continues if nobody watches it.
public final class JobWaiter {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ClusterJobs jobs;
    private final Terminal terminal;
    private final boolean json;
    private String lastLine = "";

    public JobWaiter(CapstanClient client, Terminal terminal, boolean json) {
        jobs = new ClusterJobs(client);
        this.terminal = terminal;
        this.json = json;
    }

    /// Prints the job unless nothing has changed that people would see.
    public void print(Job job) {
        JobView view = JobView.of(job);
        if (view.line().equals(lastLine)) return;
        lastLine = view.line();
        terminal.out().println(json ? view.json() : lastLine);
        terminal.out().flush();
    }

    /// Returns the exit code: 0 done, 1 failed or cancelled, 2 unknown.
    public int awaitEnd(Job begun) {
        Job job = begun;
        try {
            for (print(job); !job.hasEnded(); print(job)) {
                LockSupport.parkNanos(this, PAUSE.toNanos());
                if (Thread.interrupted()) return stopWaiting(job, "interrupted");
                Optional<Job> now = jobs.job(job.id());
                if (now.isEmpty()) return stopWaiting(job, "the cluster no longer lists it");
                job = now.get();
            }
        } catch (CapstanException e) {
            return stopWaiting(job, String.valueOf(e.getMessage()));
        }
        return job.state() == Job.State.DONE ? ExitCode.OK : ExitCode.FAILED;
    }

    private int stopWaiting(Job job, String why) {
        terminal.err()
                .println(
                        "capstan: the state of job "
                                + job.id()
                                + " is unknown ("
                                + why
                                + "); check it with: capstan job show "
                                + job.id());
        return ExitCode.UNKNOWN;
    }
}
