package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.StagedRead;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.StagedLookups;
import io.capstan.storage.shard.StagedPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Answers a transaction that reads its own staged writes.
final class StagedReads {
    private final ParticipantContext context;

    StagedReads(ParticipantContext context) {
        this.context = context;
    }

    /// A part that was dropped must not look like one without these writes.
    NodeOutcome read(RowsToRead target, StagedRead read) {
        ShardStore store = context.store();
        if (store.hasPending())
            return new Refusal(
                    ErrorCode.DISK_STALLED,
                    "the store of " + store.shard() + " is behind; try again");
        if (store.transactions().outcome(read.attempt(), store.appliedStamp()).isPresent())
            return new Refusal(
                    ErrorCode.TRANSACTION_ENDED,
                    "the transaction was aborted, because its shards did not hear from it; run it again");
        Optional<StagedPart> part = store.transactions().staged().of(read.attempt());
        if (target instanceof RowsToRead.Keys keys) return get(part, read, keys.keys());
        if (target instanceof RowsToRead.Page page) return scan(part, read, page);
        return new Refusal(ErrorCode.MALFORMED, "staged writes are read by keys or by pages");
    }

    private NodeOutcome get(Optional<StagedPart> part, StagedRead read, List<Bytes> keys) {
        var found = new StagedLookups.OwnWrites(new ArrayList<>(), new ArrayList<>(), Bytes.EMPTY);
        int done = part.isEmpty() ? keys.size() : 0;
        StagedLookups lookups = lookups();
        for (long bytes = 0; done < keys.size() && bytes < Query.MAX_BYTES; done++)
            bytes += lookups.read(part.orElseThrow(), read.excluded(), keys.get(done), found);
        return answer(found, Optional.empty(), keys.subList(done, keys.size()));
    }

    private NodeOutcome scan(Optional<StagedPart> part, StagedRead read, RowsToRead.Page page) {
        ShardDescriptor shard = context.store().descriptor();
        Bytes end = page.keys().until();
        boolean endsHere =
                shard.partitioning() == Partitioning.RANGE
                        && !end.isEmpty()
                        && shard.range().contains(end);
        KeyRange range = new KeyRange(page.start(), endsHere ? end : shard.range().until());
        StagedLookups.OwnWrites found =
                part.map(its -> lookups().scan(its, read.excluded(), page, range))
                        .orElse(new StagedLookups.OwnWrites(List.of(), List.of(), range.until()));
        PageRead covered = new PageRead(page.keys(), new KeyRange(page.start(), found.end()), 0, 0);
        return answer(found, Optional.of(covered), List.of());
    }

    private NodeOutcome answer(
            StagedLookups.OwnWrites found, Optional<PageRead> page, List<Bytes> unread) {
        return context.done(
                new TransactionResult.RowsRead(
                        found.rows(), page, unread, found.deleted(), false, List.of()),
                HybridTime.ZERO);
    }

    private StagedLookups lookups() {
        return context.store().transactions().staged().lookups();
    }
}
