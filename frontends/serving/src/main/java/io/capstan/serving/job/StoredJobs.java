package io.capstan.serving.job;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads and writes the rows of standing jobs, linearizably.
public record StoredJobs(CapstanClient client) {

    public List<StandingJob> all() {
        List<StandingJob> jobs = new ArrayList<>();
        client.systemTable()
                .scan(
                        StandingJob.PREFIX,
                        StandingJob.PREFIX.prefixEnd(),
                        row -> StandingJob.decodeIfKnown(row.value()).ifPresent(jobs::add));
        return jobs;
    }

    Optional<StandingJob> find(Bytes key) {
        return client.systemTable().get(key).map(row -> StandingJob.CODEC.decode(row.value()));
    }

    boolean add(StandingJob job) {
        return client.systemTable()
                .compareAndSet(job.key(), Optional.empty(), StandingJob.CODEC.encode(job));
    }

    /// False if the row is no longer as expected.
    public boolean replace(StandingJob expected, StandingJob next) {
        return client.systemTable()
                .compareAndSet(
                        next.key(),
                        Optional.of(StandingJob.CODEC.encode(expected)),
                        StandingJob.CODEC.encode(next));
    }

    void remove(StandingJob job) {
        client.systemTable().delete(job.key());
    }
}
