package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;

/// What the runner does next for a job. A step that stores the job takes effect only if the job's
/// row is unchanged, so none of them overtakes a pause or a cancellation.
public sealed interface JobStep {
    /// Does nothing but show the reason, which may be empty, as the job's detail.
    record Wait(JobNote reason) implements JobStep {
        public Wait(String reason) {
            this(JobNote.of(reason));
        }
    }

    /// Sends one request to a shard; [JobContext#lastOutcome] has its outcome afterwards. If the
    /// answer names an epoch, the next step waits until the catalog shows that epoch.
    record Call(ShardDescriptor shard, Operation operation) implements JobStep {}

    /// Stores the job together with other rows, if the conditions hold.
    record Write(Job next, List<Condition> conditions, List<Mutation> mutations)
            implements JobStep {}

    /// Stores the job and starts those of the other jobs that can start.
    record Start(Job next, List<NewJob> jobs) implements JobStep {}

    static JobStep save(Job next) {
        return new Write(next, List.of(), List.of());
    }
}
