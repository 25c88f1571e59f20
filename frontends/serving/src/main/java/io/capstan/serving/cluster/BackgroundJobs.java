package io.capstan.serving.cluster;

import io.capstan.node.control.JobLeases;
import io.capstan.node.control.job.LeasedKind;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The [BackgroundJob]s of a front end, by their descriptions.
public final class BackgroundJobs {
    /// Long enough for the end of a job to be stored.
    private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

    private final JobLoop loop;
    private final JobLeases leases;
    private final SortedMap<String, BackgroundJob> jobs = new TreeMap<>();

    public BackgroundJobs(JobLoop loop, JobLeases leases) {
        this.loop = loop;
        this.leases = leases;
    }

    public void request(LeasedKind kind, String description, BackgroundJob.Work work) {
        for (BackgroundJob job : List.copyOf(jobs.values()))
            if (job.isIdleFor(FORGET_AFTER) && jobs.remove(job.description(), job))
                leases.remove(job);
        jobs.computeIfAbsent(
                        description,
                        _ -> new BackgroundJob(loop, leases, kind, description, Duration.ZERO))
                .request(work);
    }
}
