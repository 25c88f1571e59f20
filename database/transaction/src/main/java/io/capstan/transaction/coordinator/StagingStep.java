package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Staging;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Carries one step of staging to its shards: rows to the shards that hold them, a seal to all that
/// have staged parts. The shard of the transaction's first row decides.
///
/// A failure aborts nothing, because the shards can apply a step again. The client repeats it, or
/// ends its heartbeats.
final class StagingStep {
    private final ShardCalls calls;
    private final Request request;
    private final CommitRequest step;
    private final List<TransactionResult.ShardPosition> positions = new ArrayList<>();
    private HybridTime after = HybridTime.ZERO;
    private int unanswered;
    private boolean hasFailed;

    StagingStep(ShardCalls calls, Request request, CommitRequest step) {
        this.calls = calls;
        this.request = request;
        this.step = step;
    }

    /// `rows`: by shard, with the writes in the order of the request; none for a seal.
    void start(Staging staging, Map<ShardId, ReadWriteSet> rows) {
        Map<ShardId, ReadWriteSet> targets = new LinkedHashMap<>(rows);
        if (staging instanceof Staging.Seal)
            step.preparedShards().forEach(shard -> targets.put(shard, ReadWriteSet.EMPTY));
        ShardId decider =
                step.preparedShards().isEmpty()
                        ? targets.keySet().iterator().next()
                        : step.preparedShards().getFirst();
        unanswered = targets.size();
        targets.forEach((shard, its) ->
                calls.step(
                        request,
                        shard,
                        new TransactionCommand.Stage(
                                calls.tag(request.tag().expiry()),
                                step.attempt(),
                                decider,
                                its,
                                staging instanceof Staging.Add add ? numbersOf(its, add) : staging),
                        outcome -> answered(outcome, decider)));
    }

    /// All writes of one key go to the same shard.
    private Staging numbersOf(ReadWriteSet share, Staging.Add whole) {
        List<Mutation> all = step.tables().getFirst().rows().writes();
        List<Mutation> wanted = share.writes();
        List<Long> numbers = new ArrayList<>(wanted.size());
        for (int i = 0; numbers.size() < wanted.size(); i++)
            if (all.get(i).key().equals(wanted.get(numbers.size()).key()))
                numbers.add(whole.numbers().get(i));
        return new Staging.Add(numbers);
    }

    private void answered(NodeOutcome outcome, ShardId decider) {
        if (hasFailed) return;
        if (!(outcome instanceof Outcome.Done done)
                || !(done.result() instanceof TransactionResult.Prepared)) {
            hasFailed = true;
            calls.reply(request, failure(outcome));
            return;
        }
        after = HybridTime.max(after, done.stamp());
        int place = done.shard().equals(decider) ? 0 : positions.size();
        positions.add(place, new TransactionResult.ShardPosition(done.shard(), done.position()));
        if (--unanswered == 0)
            calls.reply(
                    request,
                    new Outcome.Done(
                            new TransactionResult.Prepared(positions),
                            done.shard(),
                            done.position(),
                            after));
    }

    /// The client's session sends a request again if its outcome is unknown, or its refusal says
    /// so.
    private static NodeOutcome failure(NodeOutcome outcome) {
        if (!(outcome instanceof Refusal refused)) return outcome;
        if (refused.code() == ErrorCode.EXPIRED) return new Outcome.Unknown(refused.message());
        return refused.code().retry() == ErrorCode.Retry.SAFE
                ? refused
                : ShardCalls.withoutPosition(ShardCalls.reasonOf(refused), HybridTime.ZERO);
    }
}
