package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.stream.Stream;

/// A job that is about to start; [Job] explains the components. It starts only if the conditions
/// hold, and the mutations are written together with it.
public record NewJob(
        String kind,
        String description,
        List<ShardId> shards,
        Bytes data,
        boolean automatic,
        List<Condition> conditions,
        List<Mutation> mutations) {
    public NewJob(
            String kind, String description, List<ShardId> shards, Bytes data, boolean automatic) {
        this(kind, description, shards, data, automatic, List.of(), List.of());
    }

    public NewJob and(List<Condition> moreConditions, List<Mutation> moreMutations) {
        return new NewJob(
                kind,
                description,
                shards,
                data,
                automatic,
                Stream.concat(conditions.stream(), moreConditions.stream()).toList(),
                Stream.concat(mutations.stream(), moreMutations.stream()).toList());
    }

    /// The same job, with the reason for it after its description.
    public NewJob because(String reason) {
        return new NewJob(
                kind,
                description + " (" + reason + ")",
                shards,
                data,
                automatic,
                conditions,
                mutations);
    }

    public Job started(long id, HybridTime now) {
        return new Job(
                id,
                kind,
                description,
                shards,
                data,
                automatic,
                Job.State.RUNNING,
                true,
                0,
                0,
                0,
                JobNote.NONE,
                now,
                now);
    }
}
