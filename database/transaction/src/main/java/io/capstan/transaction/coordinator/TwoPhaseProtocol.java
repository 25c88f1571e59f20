package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.Attempt;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.PreparedPart;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Two-phase commit: [TwoPhaseCommit] runs an attempt, and a shard in doubt asks the deciding one.
///
/// Example: a transfer writes `a` in shard A, which decides, and `b` in shard B. B has prepared,
/// and then the coordinator's node crashes. A read of `b` waits, so B has the coordinator of its
/// own node [#recover] the part, by asking A:
///
/// | A answers | because | what follows |
/// | --- | --- | --- |
/// | committed at t | its `Commit` was applied | `Finish(t)`: B writes `b` at time t |
/// | aborted | its check failed, or it was told to abort | `Finish`: B drops the part |
/// | undecided | the `Commit` is late or lost | B asks again; once the part is 1 s old, `Abort` to A |
///
/// B cannot simply drop the part when it loses patience: the `Commit` may still be on its way. So
/// `Commit` and `Abort` both go through A's log, where the first one stands and the second one gets
/// its result. If the `Commit` wins, the answer to `Abort` is "committed", and B writes `b`.
///
/// Invariant: a part is resolved by one chain of requests at a time, which always has one open.
final class TwoPhaseProtocol implements AtomicCommit {
    static final TransactionResult.Aborted ABANDONED =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "the commit took too long while it reserved rows; run the transaction again");

    private record PreparedAttempt(ShardId shard, Attempt attempt) {}

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final CommitFinisher finisher;
    private final Set<PreparedAttempt> resolving = new LinkedHashSet<>();

    TwoPhaseProtocol(ShardCalls calls, ShardDirectory directory, CommitFinisher finisher) {
        this.calls = calls;
        this.directory = directory;
        this.finisher = finisher;
    }

    @Override
    public void commit(Request request, CommitRequest commit, Map<ShardId, ReadWriteSet> rows) {
        new TwoPhaseCommit(calls, directory, finisher, request, commit, rows).start();
    }

    @Override
    public void recover(PartInDoubt doubt) {
        PreparedPart part = doubt.part();
        PreparedAttempt prepared = new PreparedAttempt(doubt.shard(), part.attempt());
        if (part.isOfDrop()) {
            recoverDrop(prepared);
            return;
        }
        if (!beginResolving(prepared)) return;
        if (directory.isDropped(part.decider())) {
            resolved(prepared, ABANDONED);
            return;
        }
        calls.query(
                part.decider(),
                new TransactionQuery.FindOutcome(part.attempt()),
                outcome -> {
                    Result known = ShardCalls.resultOf(outcome);
                    if (doubt.mayAbort()
                            && known instanceof TransactionResult.Undecided undecided
                            && !undecided.preparesParts()) abort(prepared, part.decider());
                    else resolved(prepared, known);
                });
    }

    /// The drop has failed if the catalog still has the shard after its time.
    private void recoverDrop(PreparedAttempt drop) {
        long ageMillis = calls.now().hybrid().millis() - drop.attempt().transaction().startMillis();
        if (ageMillis <= PreparedPart.DROP_MILLIS || !beginResolving(drop)) return;
        calls.query(
                ShardId.SYSTEM,
                new Query.Get(List.of(CatalogKeys.shard(drop.shard()))),
                outcome ->
                        resolved(
                                drop,
                                ShardCalls.resultOf(outcome) instanceof Result.Rows found
                                                && !found.rows().isEmpty()
                                        ? ABANDONED
                                        : null));
    }

    /// Aborts and drops the parts of a shard that is its own decider, without waiting for it to
    /// lose patience.
    void abandon(ShardId shard, Attempt attempt) {
        PreparedAttempt prepared = new PreparedAttempt(shard, attempt);
        if (beginResolving(prepared)) abort(prepared, shard);
    }

    private boolean beginResolving(PreparedAttempt prepared) {
        return resolving.size() < CommitFinisher.MAX_IN_PROGRESS && resolving.add(prepared);
    }

    private void abort(PreparedAttempt prepared, ShardId decider) {
        calls.command(
                decider,
                new TransactionCommand.Abort(calls.tag(), prepared.attempt(), ABANDONED),
                outcome -> resolved(prepared, ShardCalls.resultOf(outcome)));
    }

    private void resolved(PreparedAttempt prepared, @Nullable Result decision) {
        Runnable end = () -> endResolving(prepared);
        if (decision instanceof TransactionResult.Committed committed)
            finisher.finishIn(
                    prepared.shard(), prepared.attempt(), Optional.of(committed.time()), end);
        else if (decision instanceof TransactionResult.Aborted)
            finisher.finishIn(prepared.shard(), prepared.attempt(), Optional.empty(), end);
        else end.run();
    }

    private void endResolving(PreparedAttempt prepared) {
        Invariant.check(resolving.remove(prepared), "%s was not being resolved", prepared);
    }

    /// Each part has a request of its own, but one `Complete` serves many commits.
    void checkInvariants() {
        Invariant.check(
                resolving.size() <= calls.openCalls(),
                "%d parts are being resolved by %d requests",
                resolving.size(),
                calls.openCalls());
        finisher.checkInvariants(resolving.size());
    }
}
