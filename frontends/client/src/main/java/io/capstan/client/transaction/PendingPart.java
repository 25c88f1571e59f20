package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.Optional;

/// A part of a scan that a transaction has asked for ahead of its need. Any number can be on their
/// way. One counts as read only when it is taken, and only if it still is what a read would give.
public final class PendingPart {
    private final TransactionReads reads;
    private final TableBuffer table;
    private final RowsToRead.Part part;
    private final HybridTime time;
    private final Promise<NodeOutcome> answer;

    private PendingPart(
            TransactionRequests requests,
            TransactionReads reads,
            TableBuffer table,
            RowsToRead.Part part) {
        this.reads = reads;
        this.table = table;
        this.part = part;
        time = reads.snapshot();
        answer =
                requests.read(
                        table.table.id(),
                        new TransactionQuery.Read(part, ReadTime.exactly(time), Optional.empty()));
    }

    /// Without a snapshot, it first reads one row to get one.
    static Promise<PendingPart> start(
            TransactionRequests requests,
            TransactionReads reads,
            TableBuffer table,
            RowsToRead.Part part) {
        Promise<?> snapshot =
                reads.useSnapshot()
                        ? Promise.done()
                        : reads.page(
                                table,
                                new RowsToRead.Page(part.keys(), part.span().from(), 1),
                                Optional.empty(),
                                false);
        RowsToRead.Part asked =
                reads.checksPages()
                        ? part.checked()
                        : hasWrittenPartner(table, part) ? part.withoutPartners() : part;
        return snapshot.then(unused -> reads.fresh.settle())
                .map(unused -> new PendingPart(requests, reads, table, asked));
    }

    /// Empty if the snapshot has moved since the start, or the transaction has written a partner.
    /// `needsLocks`: only pages can lock a shard. Only they can check their freshness, too.
    Promise<Optional<PartRead>> take(boolean needsLocks) {
        if (!reads.useSnapshot()
                || !reads.snapshot().equals(time)
                || hasWrittenPartner(table, part)) return Promise.of(Optional.empty());
        return answer.map(outcome ->
                Optional.of(
                        needsLocks || isTooEarly(outcome) || !reads.fresh.isFresh(table.table.id())
                                ? PartRead.declined(part.keys(), part.span())
                                : accept((PartRead) reads.done(outcome).result())));
    }

    private static boolean hasWrittenPartner(TableBuffer table, RowsToRead.Part part) {
        for (KeyRange keys : part.partners()) if (table.hasWritesIn(keys, keys)) return true;
        return false;
    }

    private static boolean isTooEarly(NodeOutcome outcome) {
        return outcome instanceof Refusal refused
                && refused.code() == ErrorCode.INCOMPATIBLE_VERSION;
    }

    /// The shard knows nothing of the transaction's own writes. Pages include them.
    private PartRead accept(PartRead found) {
        KeyRange covered = found.page().routingKeys();
        if (table.hasWritesIn(part.keys(), covered)) return PartRead.declined(part.keys(), covered);
        if (part.isChecked() && !found.isDeclined()) reads.remember(table, found.page());
        return found;
    }
}
