package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the staged parts that are in the way of a request, and reads a part for its own
/// transaction. Use it only until the next entry is applied.
///
/// Until it commits, a part reserves what it has written against writers and against the checks of
/// readers, and what it has read against writers. So its checks stay true, as those of a prepared
/// part do.
public final class StagedLookups {
    /// A row that a part reserves.
    public record Reserved(Attempt by, Bytes key) {}

    /// The writes of a part to some rows. For a page, these end at the routing key `end`.
    public record OwnWrites(List<Row> rows, List<Bytes> deleted, Bytes end) {}

    private final Collection<StagedPart> parts;
    private final KvStore.View store;
    private final Partitioning partitioning;

    StagedLookups(Collection<StagedPart> parts, KvStore.View store, Partitioning partitioning) {
        this.parts = parts;
        this.store = store;
        this.partitioning = partitioning;
    }

    /// The first of the keys that `self` cannot lock in this mode. Null stands for a plain write.
    public Optional<Reserved> reserved(List<Bytes> keys, LockMode mode, @Nullable Attempt self) {
        for (StagedPart part : others(self))
            for (Bytes key : keys) {
                Bytes routingKey = partitioning.routingKey(key);
                if (part.writes(store, routingKey)
                        || (mode.isExclusive() && part.hasRead(store, routingKey)))
                    return Optional.of(new Reserved(part.attempt(), key));
            }
        return Optional.empty();
    }

    /// Another attempt that writes one of these rows.
    public Optional<Reserved> writtenIn(KeyRange routingKeys, Attempt self) {
        for (StagedPart part : others(self))
            if (part.writesIn(store, routingKeys))
                return Optional.of(new Reserved(part.attempt(), routingKeys.from()));
        return Optional.empty();
    }

    private List<StagedPart> others(@Nullable Attempt self) {
        return parts.stream()
                .filter(part -> !part.isCommitted() && !part.attempt().equals(self))
                .toList();
    }

    /// What a plain write has to wait for.
    public Optional<Reserved> blockerOf(Command write) {
        if (parts.isEmpty()) return Optional.empty();
        return reserved(writtenKeys(write), LockMode.EXCLUSIVE, null)
                .or(() -> reserved(write.keys(), LockMode.SHARED, null));
    }

    /// A step cannot wait as long as a staged part may stay. Its client waits for the locks of its
    /// writes instead. What it has only read is about to change, so waiting would not help.
    Optional<TransactionResult> conflict(TransactionCommand step, Attempt attempt) {
        if (others(attempt).isEmpty()) return Optional.empty();
        Optional<Reserved> locked = reserved(writtenKeys(step), LockMode.EXCLUSIVE, attempt);
        if (locked.isPresent())
            return Optional.of(
                    new TransactionResult.Aborted(ErrorCode.ROW_LOCKED, describe(locked.get())));
        return writerOfReads(step, attempt)
                .map(found ->
                        new TransactionResult.Aborted(
                                ErrorCode.TRANSACTION_CONFLICT,
                                "the large transaction "
                                        + found.by().transaction()
                                        + " is changing rows that this one has read; run it again once that has ended"));
    }

    /// Another attempt that writes what the step has read.
    public Optional<Reserved> writerOfReads(TransactionCommand step, Attempt attempt) {
        Optional<Reserved> changing =
                reserved(
                        step.rows().keyReads().stream().map(KeyRead::key).toList(),
                        LockMode.SHARED,
                        attempt);
        for (PageRead page : step.rows().pageReads())
            if (changing.isEmpty()) changing = writtenIn(page.routingKeys(), attempt);
        return changing;
    }

    public static String describe(Reserved locked) {
        return "key "
                + locked.key()
                + " is locked by the large transaction "
                + locked.by().transaction()
                + "; retry later, or see `capstan txn list`";
    }

    private static List<Bytes> writtenKeys(Command command) {
        return command.writes().stream().map(Mutation::key).toList();
    }

    /// An attempt that writes one of these keys and may commit at or before `time`.
    Optional<Attempt> sealedWriterOf(List<Bytes> keys, HybridTime time) {
        for (StagedPart part : parts)
            if (part.mayCommitBy(time)
                    && keys.stream()
                            .anyMatch(key -> part.writes(store, partitioning.routingKey(key))))
                return Optional.of(part.attempt());
        return Optional.empty();
    }

    /// The same for the keys in [from, until); an empty `until` means no bound.
    Optional<Attempt> sealedWriterIn(Bytes from, Bytes until, HybridTime time) {
        if (!until.isEmpty() && from.compareTo(until) >= 0) return Optional.empty();
        for (StagedPart part : parts)
            if (part.mayCommitBy(time)
                    && part.writesIn(store, routingKeysOf(new KeyRange(from, until))))
                return Optional.of(part.attempt());
        return Optional.empty();
    }

    /// The latest time up to `time` that no staged write of these keys can get.
    public HybridTime resolved(KeyRange keys, HybridTime time) {
        HybridTime resolved = time;
        for (StagedPart part : parts)
            if (part.mayCommitBy(resolved) && part.writesIn(store, routingKeysOf(keys)))
                resolved = part.sealedAt.previous();
        return resolved;
    }

    private KeyRange routingKeysOf(KeyRange keys) {
        return partitioning == Partitioning.RANGE ? keys : KeyRange.ALL;
    }

    /// Adds the part's write of this key to `found`, and returns its size.
    public int read(StagedPart part, NumberRanges excluded, Bytes key, OwnWrites found) {
        Bytes routingKey = partitioning.routingKey(key);
        if (!part.writtenKeys.contains(routingKey)) return 0;
        try (StagedRows.Writes writes = part.rows.writesOf(store, routingKey, excluded)) {
            return writes.next() ? add(writes, key, found) : 0;
        }
    }

    /// The part's first writes of `keys` that have these routing keys.
    public OwnWrites scan(
            StagedPart part, NumberRanges excluded, RowsToRead.Page page, KeyRange routingKeys) {
        OwnWrites found = new OwnWrites(new ArrayList<>(), new ArrayList<>(), routingKeys.until());
        int limit = Math.min(page.limit(), Query.MAX_ROWS);
        long bytes = 0;
        try (StagedRows.Writes writes = part.rows.writes(store, routingKeys, excluded)) {
            for (int examined = 0; writes.next(); examined++) {
                if (found.rows().size() >= limit
                        || examined == Query.MAX_ROWS
                        || bytes >= Query.MAX_BYTES)
                    return new OwnWrites(found.rows(), found.deleted(), writes.routingKey());
                Bytes key = partitioning.key(writes.routingKey());
                if (page.keys().contains(key)) bytes += add(writes, key, found);
            }
        }
        return found;
    }

    private static int add(StagedRows.Writes writes, Bytes key, OwnWrites found) {
        if (!writes.counts()) return 0;
        Mutation write = writes.write();
        if (write instanceof Mutation.Put put)
            found.rows().add(new Row(key, put.value(), HybridTime.ZERO));
        else found.deleted().add(key);
        return key.length() + ReadWriteSet.bytes(write);
    }
}
