package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.Staging;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The [staged parts][StagedPart] of a shard: it stores their rows, and moves them to the versions
/// after their commit. [StagedLookups] answers questions about them.
///
/// Invariants
/// 1. An entry that changes a staged part is the last of the shard in its batch. So every entry
///    finds all staged rows in the store, and a turn does the work of only one such entry.
/// 2. The entry that commits a part is also the first. So no earlier version of its rows waits in
///    memory, where it would hide the new one.
/// 3. Moving rows changes nothing that a reader sees.
public final class StagedParts {
    /// The most rows, and about the most bytes, that one entry moves.
    private static final int MAX_MOVED_ROWS = 2_048;

    private static final int MAX_MOVED_BYTES = 2 << 20;

    private final ShardRows rows;
    private final Partitioning partitioning;
    private final Bytes section;
    private final RecordSection partRecords;
    private final RecordSection rowRecords;
    private final RecordSection versions;
    private final TreeMap<TransactionId, StagedPart> parts = new TreeMap<>();
    private boolean changed;

    StagedParts(ShardRows rows, Partitioning partitioning) {
        this.rows = rows;
        this.partitioning = partitioning;
        section = rows.layout().section(StoreKeys.STAGED_ROWS);
        partRecords = rows.records(StoreKeys.STAGED_PARTS);
        rowRecords = rows.records(StoreKeys.STAGED_ROWS);
        versions = rows.records(rows.layout().rowSpace(), StoreKeys.VERSIONS);
    }

    void load() {
        partRecords.forEachStored(stored -> {
            StagedPart part = StagedPart.decode(stored, section);
            parts.put(part.attempt().transaction(), part);
        });
        showCommitted();
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /// The oldest first.
    public Collection<StagedPart> all() {
        return Collections.unmodifiableCollection(parts.values());
    }

    public Optional<StagedPart> of(Attempt attempt) {
        return Optional.ofNullable(parts.get(attempt.transaction()))
                .filter(part -> part.attempt().equals(attempt));
    }

    public StagedLookups lookups() {
        return new StagedLookups(parts.values(), rows.stored(), partitioning);
    }

    boolean hasOtherAttempt(Attempt attempt) {
        return parts.containsKey(attempt.transaction()) && of(attempt).isEmpty();
    }

    /// Invariant 1.
    boolean awaitsWrite() {
        return changed;
    }

    /// Invariant 2.
    boolean isCommittedBy(Command next) {
        return !parts.isEmpty()
                && next instanceof TransactionCommand.Finish finish
                && of(finish.attempt()).filter(part -> !part.isCommitted()).isPresent();
    }

    void add(Attempt attempt, ReadWriteSet set, List<Long> numbers, RunningDigest history) {
        StagedPart part =
                parts.computeIfAbsent(attempt.transaction(), _ -> new StagedPart(attempt, section));
        Set<Bytes> written = new LinkedHashSet<>();
        List<Bytes> routingKeys = new ArrayList<>();
        Iterator<Long> number = numbers.iterator();
        for (Mutation write : set.writes()) {
            Bytes routingKey = partitioning.routingKey(write.key());
            part.rows.addWrite(rowRecords, routingKey, number.next(), write);
            routingKeys.add(routingKey);
            written.add(write.key());
            history.add(routingKey);
        }
        part.writtenKeys.addAll(routingKeys);
        routingKeys.clear();
        for (KeyRead read : set.keyReads()) {
            if (written.contains(read.key())) continue;
            Bytes routingKey = partitioning.routingKey(read.key());
            part.rows.addRead(rowRecords, routingKey);
            routingKeys.add(routingKey);
        }
        part.readKeys.addAll(routingKeys);
        for (PageRead page : set.pageReads()) part.pages.add(page.routingKeys());
        part.writes += set.writes().size();
        save(part);
    }

    void seal(StagedPart part, Staging.Seal seal, HybridTime stamp) {
        part.seal = seal;
        part.sealedAt = stamp;
        save(part);
    }

    /// From now on all its rows are versions at this time.
    void commit(StagedPart part, HybridTime time) {
        part.committedAt = time;
        save(part);
        showCommitted();
        rows.changedUnseen(time);
    }

    /// Moves the next rows of a committed part to the versions. Returns false if they were the
    /// last.
    boolean move(StagedPart part, RunningDigest history) {
        int rowsLeft = Math.min(part.seal.rowsPerStep(), MAX_MOVED_ROWS);
        long bytes = 0;
        KeyRange rest = new KeyRange(part.movedUntil, Bytes.EMPTY);
        try (StagedRows.Writes writes = part.rows.writes(rows.stored(), rest, part.seal.undone())) {
            while (writes.next()) {
                Bytes routingKey = writes.routingKey();
                if (rowsLeft-- == 0 || bytes >= MAX_MOVED_BYTES) {
                    part.movedUntil = routingKey;
                    save(part);
                    return true;
                }
                if (!writes.counts()) continue;
                Bytes version = writes.version(part.committedAt);
                versions.putWhole(
                        StoreKeys.version(
                                rows.versionSpan().section(), routingKey, part.committedAt),
                        version);
                rows.stagedRowMoved(routingKey);
                history.add(routingKey).add(version);
                bytes += routingKey.length() + version.length();
            }
        }
        return false;
    }

    /// Readers still get the rows of a committed part from here, until the batch is written.
    void remove(StagedPart part) {
        parts.remove(part.attempt().transaction());
        partRecords.delete(part.key());
        part.rows.deleteAll(rowRecords);
        changed = true;
    }

    private void save(StagedPart part) {
        partRecords.put(part.key(), part.encode());
        changed = true;
    }

    private void showCommitted() {
        rows.showStagedRows(
                parts.values().stream()
                        .filter(StagedPart::isCommitted)
                        .map(part ->
                                new StagedVersions.Commit(
                                        part.rows,
                                        part.seal.undone(),
                                        part.committedAt,
                                        rows.versionSpan().section()))
                        .toList());
    }

    void drainTo(KvBatch batch) {
        if (!changed) return;
        versions.drainTo(batch);
        rowRecords.drainTo(batch);
        partRecords.drainTo(batch);
    }

    void written() {
        if (changed) showCommitted();
        changed = false;
    }
}
