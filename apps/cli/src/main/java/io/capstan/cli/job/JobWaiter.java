package io.capstan.cli.job;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.Standstills;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Follows a job until it ends, and prints every change. The job continues if nobody watches it.
public final class JobWaiter {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private record Report(Job.State state, String line, String json) {}

    private final CapstanClient client;
    private final Terminal terminal;
    private final boolean json;
    private String lastLine = "";

    public JobWaiter(CapstanClient client, Terminal terminal, boolean json) {
        this.client = client;
        this.terminal = terminal;
        this.json = json;
    }

    public void print(Job job) {
        print(report(job, Standstills.NONE));
    }

    public void print(JobEntry removal) {
        report(removal).ifPresent(this::print);
    }

    /// Prints nothing unless people would see a change.
    private void print(Report job) {
        if (job.line.equals(lastLine)) return;
        lastLine = job.line;
        terminal.out().println(json ? job.json : lastLine);
        terminal.out().flush();
    }

    private static Report report(Job job, Standstills standstills) {
        JobView view = JobView.of(job, standstills);
        return new Report(job.state(), view.line(), view.json().toString());
    }

    private Optional<Report> report(JobEntry begun) {
        RemovalFormatter now = RemovalFormatter.of(client.catalog(ReadOptions.DEFAULT));
        return now.jobs().stream()
                .filter(job -> job.id() == begun.id())
                .findFirst()
                .map(job -> new Report(JobView.stateOf(job), now.line(job), now.json(job)));
    }

    /// Returns the exit code: 0 done, 1 failed or cancelled, 2 unknown.
    public int awaitEnd(Job begun) {
        print(begun);
        return awaitEnd(
                begun.id(),
                () ->
                        (begun.hasEnded()
                                        ? Optional.of(begun)
                                        : new ClusterJobs(client).job(begun.id()))
                                .map(job ->
                                        report(
                                                job,
                                                job.hasEnded()
                                                        ? Standstills.NONE
                                                        : new ClusterJobs(client).standstills())));
    }

    public int awaitEnd(JobEntry removal) {
        return awaitEnd(removal.id(), () -> report(removal));
    }

    private int awaitEnd(long id, Supplier<Optional<Report>> latest) {
        try {
            while (!Thread.interrupted()) {
                Report job = latest.get().orElse(null);
                if (job == null) return stopWaiting(id, "the cluster no longer lists it");
                print(job);
                if (job.state == Job.State.DONE) return ExitCode.OK;
                if (job.state == Job.State.FAILED || job.state == Job.State.CANCELLED)
                    return ExitCode.FAILED;
                LockSupport.parkNanos(this, PAUSE.toNanos());
            }
            return stopWaiting(id, "interrupted");
        } catch (CapstanException e) {
            return stopWaiting(id, String.valueOf(e.getMessage()));
        }
    }

    private int stopWaiting(long id, String why) {
        String unknown = "capstan: the state of job " + id + " is unknown (" + why + ")";
        terminal.err().println(unknown + "; check it with: capstan job show " + id);
        return ExitCode.UNKNOWN;
    }
}
