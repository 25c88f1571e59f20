package io.capstan.serving.job;

import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/// Reads and writes the rows of standing jobs, linearizably.
public record StoredJobs(CapstanClient client) {

    public List<StandingJob> all() {
        return all(ReadOptions.DEFAULT);
    }

    public List<StandingJob> all(ReadOptions level) {
        List<StandingJob> jobs = new ArrayList<>();
        client.systemTable()
                .scan(
                        StandingJob.PREFIX,
                        StandingJob.PREFIX.prefixEnd(),
                        level,
                        row -> StandingJob.decodeIfKnown(row.value()).ifPresent(jobs::add));
        return jobs;
    }

    public Optional<StandingJob> find(Bytes key) {
        return client.systemTable().get(key).map(row -> StandingJob.CODEC.decode(row.value()));
    }

    public boolean add(StandingJob job) {
        return client.systemTable().compareAndSet(job.key(), Optional.empty(), toStore(job));
    }

    /// False if the row is no longer as expected. It may be from before the cluster's version was
    /// raised, and a client cannot see that.
    public boolean replace(StandingJob expected, StandingJob next) {
        Bytes row = toStore(next);
        Bytes newest = expected.toStore(Feature.STORED_FIELDS::since);
        Bytes released = StandingJob.CODEC.encode(expected);
        return client.systemTable().compareAndSet(next.key(), Optional.of(newest), row)
                || (!released.equals(newest)
                        && client.systemTable()
                                .compareAndSet(next.key(), Optional.of(released), row));
    }

    private Bytes toStore(StandingJob job) {
        return job.toStore(() ->
                client.seemsActive(Feature.STORED_FIELDS)
                        ? Feature.STORED_FIELDS.since()
                        : ClusterVersion.FIRST);
    }

    /// For a job that only clusters with [Feature#STORED_FIELDS] have.
    public boolean removeIfUnchanged(StandingJob job) {
        var unchanged = new Condition.ValueIs(job.key(), job.toStore(Feature.STORED_FIELDS::since));
        Command removal =
                Requests.operation(List.of(unchanged), List.of(new Mutation.Delete(job.key())));
        try {
            return client.systemTable().command(removal).toCompletableFuture().join().result()
                    instanceof Result.Written;
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof CapstanException failure ? failure : wrapped;
        }
    }

    void remove(StandingJob job) {
        client.systemTable().delete(job.key());
    }
}
