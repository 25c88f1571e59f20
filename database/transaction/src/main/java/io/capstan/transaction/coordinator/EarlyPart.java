package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Prepares a part of a large three-phase commit that is not its last. The voters are not known
/// yet, so nobody votes, and each shard may still abort on its own.
///
/// The client hears "aborted" at once if the part fails. It then never sends the last part, so
/// nobody can commit the attempt. But this may be a late copy of a request that has succeeded, and
/// so the parts are dropped only where `Abort` shows that the shard has not voted.
final class EarlyPart {
    private final ShardCalls calls;
    private final TwoPhaseProtocol twoPhase;
    private final Request request;
    private final CommitRequest commit;
    private final Map<ShardId, ReadWriteSet> rows;
    private final List<TransactionResult.ShardPosition> positions = new ArrayList<>();
    private HybridTime after = HybridTime.ZERO;
    private boolean hasFailed;

    EarlyPart(
            ShardCalls calls,
            TwoPhaseProtocol twoPhase,
            Request request,
            CommitRequest commit,
            Map<ShardId, ReadWriteSet> rows) {
        this.calls = calls;
        this.twoPhase = twoPhase;
        this.request = request;
        this.commit = commit;
        this.rows = rows;
    }

    void start() {
        rows.forEach((shard, its) ->
                calls.step(
                        request,
                        shard,
                        new TransactionCommand.Prepare(
                                calls.tag(request.tag().expiry()),
                                commit.attempt(),
                                commit.part(),
                                shard,
                                its),
                        this::prepared));
    }

    private void prepared(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)
                || done.result() instanceof TransactionResult.Aborted) {
            if (!hasFailed) fail(outcome);
            return;
        }
        after = HybridTime.max(after, done.stamp());
        positions.add(new TransactionResult.ShardPosition(done.shard(), done.position()));
        if (hasFailed) twoPhase.abandon(done.shard(), commit.attempt());
        else if (positions.size() == rows.size())
            calls.reply(
                    request,
                    new Outcome.Done(
                            new TransactionResult.Prepared(positions),
                            done.shard(),
                            done.position(),
                            after));
    }

    private void fail(NodeOutcome failure) {
        hasFailed = true;
        calls.mark(ThreePhaseMark.EARLY_PART_FAILED);
        commit.preparedShards().forEach(shard -> twoPhase.abandon(shard, commit.attempt()));
        positions.forEach(each -> twoPhase.abandon(each.shard(), commit.attempt()));
        calls.reply(
                request, ShardCalls.withoutPosition(ShardCalls.reasonOf(failure), HybridTime.ZERO));
    }
}
