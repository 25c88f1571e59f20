package io.capstan.node.control.split;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.BoundsIntent;
import io.capstan.node.catalog.BoundsKeys;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.JobStep;
import java.util.List;
import java.util.Optional;

/// The steps, and the readings of answers, that splits and merges have in common.
final class Steps {
    private Steps() {}

    static JobStep call(ShardDescriptor shard, long epoch, ShardChange change) {
        return new JobStep.Call(shard, new AdminOperation.ChangeShard(epoch, change));
    }

    /// The row and the intent of the left shard are as the catalog has them.
    static List<Condition> unchanged(Catalog catalog, ShardId left) {
        return List.of(
                SystemTableRequests.unchanged(catalog, CatalogKeys.shard(left)),
                SystemTableRequests.unchanged(catalog, BoundsKeys.intent(left)));
    }

    /// Only for an intent that can no longer happen.
    static JobStep deleteIntent(Job next, Catalog catalog, BoundsIntent intent) {
        return new JobStep.Write(
                next,
                unchanged(catalog, intent.left()),
                List.of(new Mutation.Delete(intent.key())));
    }

    /// The catalog lacks a shard of the job.
    static JobStep withoutShard(Job job, Catalog catalog) {
        ShardId left = job.shards().getFirst();
        if (!catalog.isDropped(left)) return new JobStep.Wait("");
        Job failed = job.failed("the table was dropped");
        return catalog.intent(left)
                .map(intent -> deleteIntent(failed, catalog, intent))
                .orElseGet(() -> JobStep.save(failed));
    }

    /// The result of the job's last call, if this shard has answered it.
    static Optional<Result> result(JobContext context, ShardId shard) {
        return context.lastOutcome().orElse(null) instanceof Outcome.Done done
                        && done.shard().equals(shard)
                ? Optional.of(done.result())
                : Optional.empty();
    }

    static Optional<Row> row(JobContext context, ShardId shard) {
        return result(context, shard).orElse(null) instanceof Result.Rows found
                ? found.rows().stream().findFirst()
                : Optional.empty();
    }

    /// Whether the last call was refused for a reason that repeating it does not change.
    static boolean isImpossible(JobContext context) {
        return context.lastOutcome().orElse(null) instanceof Refusal refused
                && refused.code() == ErrorCode.ALTER_REFUSED;
    }

    /// Why the last call failed; empty if it did not.
    static String failure(JobContext context) {
        return switch (context.lastOutcome().orElse(null)) {
            case Refusal refused -> refused.message();
            case Outcome.Unknown _, Outcome.Redirected _ ->
                    "the shard's leader did not answer; see capstan status";
            case Outcome.Done _ -> "";
            case null -> "";
        };
    }
}
