package io.capstan.client.transaction;

import io.capstan.client.ClientRequest;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The first attempt to commit a few writes in one table. It sends the request that a
/// [TransactionCore] would send, without setting up the state for reads, locks and retries.
public final class SmallBatch {
    /// Few enough to compare every key with every other.
    static final int MAX_WRITES = 16;

    private SmallBatch() {}

    /// Whether the writes are valid, have different keys, and fit into one request.
    public static boolean accepts(TableEntry table, List<Mutation> writes) {
        if (writes.size() > MAX_WRITES || TransactionalTables.refusal(table).isPresent())
            return false;
        long bytes = 0;
        for (int i = 0; i < writes.size(); i++) {
            Mutation write = writes.get(i);
            if (RequestLimits.writeRefusal(write).isPresent()) return false;
            for (int earlier = 0; earlier < i; earlier++)
                if (writes.get(earlier).key().equals(write.key())) return false;
            bytes += ReadWriteSet.bytes(write);
        }
        return !writes.isEmpty() && bytes <= TransactionLimits.MAX_PART_BYTES;
    }

    public static ClientRequest request(
            TransactionId id,
            TableEntry table,
            List<Mutation> writes,
            CommitProtocol protocol,
            CommitShortcuts shortcuts,
            Duration deadline) {
        var part =
                new CommitRequest.TablePart(
                        table.id(), new ReadWriteSet(List.of(), List.of(), writes));
        var commit =
                new CommitRequest(
                        Attempt.first(id),
                        0,
                        true,
                        List.of(part),
                        List.of(),
                        HybridTime.ZERO,
                        table.policy().commitWait(),
                        protocol);
        return new ClientRequest(
                        table.id(),
                        ShardId.NONE,
                        List.of(Consistency.LINEARIZABLE),
                        commit.with(shortcuts),
                        TraceContext.NONE,
                        deadline)
                .within(TransactionOptions.DEFAULT.deadline());
    }

    /// The commit timestamp; empty after a recorded abort, which allows a transaction to send the
    /// writes again. Throws a [TransactionFailure] for any other outcome.
    public static Optional<HybridTime> commitTime(TransactionId id, NodeOutcome outcome) {
        if (outcome instanceof Outcome.Unknown unknown)
            throw CommitSender.unknownCommit(id, unknown);
        if (!(outcome instanceof Outcome.Done done)) throw new TransactionFailure(outcome);
        if (done.result() instanceof TransactionResult.Aborted) return Optional.empty();
        return Optional.of(((TransactionResult.Committed) done.result()).time());
    }
}
