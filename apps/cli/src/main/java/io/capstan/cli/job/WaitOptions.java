package io.capstan.cli.job;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation;
import picocli.CommandLine.Option;

/// Whether and how to wait for the end of a job.
public final class WaitOptions {
    public static final String EXIT_CODES =
            "Exit codes: 0 done (--no-wait: started), 1 failed, 2 unknown, 64 wrong usage.";

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Wait for the end, and print the progress (default).")
    private boolean wait = true;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    public boolean waits() {
        return wait;
    }

    public boolean json() {
        return json;
    }

    /// Starts a job and follows it as asked. Returns the exit code.
    public int run(
            CapstanClient client, Terminal terminal, AdminOperation.ClusterAdminOperation start) {
        Job job = new ClusterJobs(client).start(start);
        JobWaiter waiter = new JobWaiter(client, terminal, json);
        if (wait) return waiter.awaitEnd(job);
        waiter.print(job);
        return ExitCode.OK;
    }
}
