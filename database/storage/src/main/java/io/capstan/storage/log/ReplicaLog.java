package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.RecoveredState.TermStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One replica's part of the node's log: its hard state, bounds and terms, and the location of each
/// entry. The same methods serve the running log and the recovery after a restart.
///
/// Invariants
/// 1. Entries are `previousIndex + 1 .. lastIndex`, without gaps.
/// 2. An entry is removed only when the replica has compacted it *and* the store holds its effect
///    durably.
/// 3. A closed replica log stays closed and empty.
public final class ReplicaLog {
    private final ReplicaKey key;
    private final SegmentUsage segments;
    private final EntryIndex entries = new EntryIndex();
    private final TermStarts terms = new TermStarts();
    private final ArrayList<Long> configurations = new ArrayList<>();
    private @Nullable Bytes hardState;
    private long previousIndex;
    private long previousTerm;
    private long compactTo;
    private long storeDurableIndex;
    private boolean closed;
    private @Nullable String corruption;

    /// If entries are all that it has lost, the last of them; else 0.
    private long lacksOnlyUpTo;

    /// The first entry that was taken for lost only because records and indexes have equal gaps; 0
    /// for none.
    private long firstPresumedEntry;

    /// The weight of the entries after `compactTo`.
    private long retainedBytes;

    /// The number of records that this replica has written; the next one has this number plus one.
    private int count;

    /// The start of the log as recorded on disk. It may be behind [#previousIndex] until the next
    /// record of it.
    private long writtenBase;

    /// The last batch that showed that no earlier record is missing.
    private long lastBatchWithoutGap;

    ReplicaLog(ReplicaKey key, SegmentUsage segments) {
        this.key = key;
        this.segments = segments;
    }

    public ShardId shard() {
        return new ShardId(key.shard());
    }

    public ReplicaId replica() {
        return new ReplicaId(key.replica());
    }

    public Optional<Bytes> hardState() {
        return Optional.ofNullable(hardState);
    }

    /// The index of the entry before the first; 0 at the very beginning.
    public long previousIndex() {
        return previousIndex;
    }

    public long previousTerm() {
        return previousTerm;
    }

    /// The index of the last entry, or [#previousIndex] if there is none.
    public long lastIndex() {
        return entries.end() - 1;
    }

    public long lastTerm() {
        return lastIndex() == previousIndex ? previousTerm : terms.lastTerm();
    }

    /// The term of an index between `previousIndex` and `lastIndex`; -1 outside.
    public long termAt(long index) {
        if (index == previousIndex) return previousTerm;
        return index < previousIndex || index > lastIndex() ? -1 : terms.at(index);
    }

    /// The first index of each term in the log, ascending.
    public List<TermStart> terms() {
        return terms.list();
    }

    /// The indexes of the CONFIGURATION entries after `index`, ascending.
    public List<Long> configurationsAfter(long index) {
        return configurations.stream().filter(each -> each > index).toList();
    }

    /// Whether the replica has been closed; then its id must never be opened again.
    public boolean isClosed() {
        return closed;
    }

    /// Why this replica must not continue: it lost persisted data. Empty if it did not.
    public Optional<String> corruption() {
        return Optional.ofNullable(corruption);
    }

    /// Whether a flush of the store would remove entries: the replica has compacted them, but the
    /// store does not hold their effects durably yet.
    boolean waitsForStore() {
        return compactTo > previousIndex && storeDurableIndex < compactTo;
    }

    ReplicaKey key() {
        return key;
    }

    EntryIndex entries() {
        return entries;
    }

    int count() {
        return count;
    }

    int nextCount() {
        return ++count;
    }

    void setCount(int number) {
        count = number;
    }

    long lastBatchWithoutGap() {
        return lastBatchWithoutGap;
    }

    void noGapBefore(long batch) {
        lastBatchWithoutGap = batch;
    }

    void markCorrupt(String why) {
        lacksOnlyUpTo = 0;
        if (corruption == null && !closed) corruption = why;
    }

    /// The entry cannot be read, and must not keep its segment.
    void forget(long index) {
        segments.entryRemoved(entries.location(index));
        entries.move(index, RecordLocation.NOWHERE, entries.weight(index), null);
    }

    /// Keeps the places of entries whose records are lost. Their terms are a guess.
    void appendMissing(long number) {
        if (firstPresumedEntry == 0) firstPresumedEntry = lastIndex() + 1;
        terms.appended(lastIndex() + 1, lastTerm());
        for (long i = 0; i < number; i++) entries.append(RecordLocation.NOWHERE, 0, null);
    }

    /// Ends the corruption if only entries are lost, and a durable state at `index` has their
    /// effect. Returns whether it did. Call it before the log's first write, whose checkpoint
    /// records this.
    ///
    /// `installedIndex`: that of the state's snapshot. Its lost reset could have passed for several
    /// entries, and have hidden a lost vote.
    public boolean dropDamagedUpTo(long index, long term, long installedIndex) {
        if (lacksOnlyUpTo == 0
                || index < Math.max(lacksOnlyUpTo, previousIndex)
                || index > lastIndex()
                || (firstPresumedEntry != 0 && installedIndex >= firstPresumedEntry)
                || (index > lacksOnlyUpTo && termAt(index) != term)) return false;
        removeUpTo(index, term);
        corruption = null;
        lacksOnlyUpTo = 0;
        return true;
    }

    boolean isBaseWritten() {
        return writtenBase == previousIndex;
    }

    void baseWritten() {
        writtenBase = previousIndex;
    }

    // ---- what records do --------------------------------------------------------------------

    void hardState(Bytes state) {
        hardState = state;
    }

    /// Adds the next entry. It stays in memory unless it `isWritten`.
    void append(Entry entry, long place, boolean isWritten) {
        long index = entry.index();
        long term = entry.term();
        Invariant.check(index == lastIndex() + 1, "entry %s after %s", index, lastIndex());
        Invariant.check(term >= lastTerm(), "an entry of term %s after term %s", term, lastTerm());
        entries.append(place, entry.weight(), isWritten ? null : entry);
        retain(entry.weight());
        segments.entryAdded(place);
        terms.appended(index, term);
        if (entry.kind() == Entry.Kind.CONFIGURATION) configurations.add(index);
    }

    /// The entry has been written to another location, so the first copy is no longer needed.
    void move(Entry entry, long place, boolean isWritten) {
        long index = entry.index();
        if (index > compactTo) retain(entry.weight() - entries.weight(index));
        segments.entryRemoved(entries.location(index));
        entries.move(index, place, entry.weight(), isWritten ? null : entry);
        segments.entryAdded(place);
    }

    private void retain(long moreBytes) {
        retainedBytes += moreBytes;
        segments.addRetainedBytes(moreBytes);
    }

    private void retainAfter(long index) {
        compactTo = index;
        retain(entries.weightAfter(index) - retainedBytes);
    }

    void truncate(long from) {
        Invariant.check(
                from > previousIndex, "truncated from %s but compacted to %s", from, previousIndex);
        for (long i = Math.max(from, entries.first()); i < entries.end(); i++)
            segments.entryRemoved(entries.location(i));
        entries.truncate(from);
        terms.truncate(from);
        while (!configurations.isEmpty() && configurations.getLast() >= from)
            configurations.removeLast();
        retainAfter(Math.min(compactTo, lastIndex()));
    }

    void compact(long upTo) {
        Invariant.check(
                upTo <= lastIndex(), "compacted to %s but the log ends at %s", upTo, lastIndex());
        if (upTo > compactTo) retainAfter(upTo);
        removeUnneeded();
    }

    void cancelCompaction() {
        retainAfter(previousIndex);
    }

    /// The store holds everything up to this index durably.
    void storeDurableUpTo(long index) {
        storeDurableIndex = Math.max(storeDurableIndex, index);
        removeUnneeded();
    }

    void reset(long index, long term) {
        for (long i = entries.first(); i < entries.end(); i++)
            segments.entryRemoved(entries.location(i));
        entries.restart(index + 1);
        terms.clear();
        configurations.clear();
        previousIndex = index;
        previousTerm = term;
        writtenBase = index;
        retainAfter(index);
        storeDurableIndex = Math.max(storeDurableIndex, index);
    }

    void close() {
        reset(0, 0);
        hardState = null;
        corruption = null;
        closed = true;
    }

    /// Removes all entries up to this one.
    void removeUpTo(long index, long term) {
        if (index <= previousIndex) return;
        for (long i = entries.first(); i <= Math.min(index, lastIndex()); i++)
            segments.entryRemoved(entries.location(i));
        entries.removeBelow(index + 1);
        terms.drop(index);
        if (entries.end() == entries.first()) terms.clear();
        configurations.removeIf(each -> each <= index);
        previousIndex = index;
        previousTerm = term;
        if (index > compactTo) retainAfter(index);
    }

    private void removeUnneeded() {
        long upTo = Math.min(compactTo, storeDurableIndex);
        if (upTo > previousIndex) removeUpTo(upTo, terms.at(upTo));
    }

    // ---- checkpoints ------------------------------------------------------------------------

    ReplicaCheckpoint checkpoint() {
        return new ReplicaCheckpoint(
                count,
                closed,
                corruption != null,
                hardState(),
                previousIndex,
                previousTerm,
                compactTo,
                lastIndex(),
                terms.list());
    }

    /// Restores everything except the entries from a checkpoint. Entries with the recorded terms
    /// are kept; [#move] later fills in unknown locations.
    void restoreFrom(ReplicaCheckpoint stated) {
        count = stated.count();
        firstPresumedEntry = 0;
        if (stated.closed()) {
            close();
            return;
        }
        corruption = stated.corrupt() ? "it lost records before an earlier restart" : null;
        hardState = stated.hardState().orElse(null);
        long[] kept = keptLocations(stated);
        List<Long> keptConfigurations = keptConfigurations(stated, kept);
        int[] weights = keptWeights(stated, kept);
        reset(stated.previousIndex(), stated.previousTerm());
        storeDurableIndex = 0;
        for (int i = 0; i < kept.length; i++) {
            entries.append(kept[i], weights[i], null);
            segments.entryAdded(kept[i]);
        }
        retainAfter(stated.compactTo());
        terms.replace(stated.terms());
        configurations.addAll(keptConfigurations);
    }

    private int[] keptWeights(ReplicaCheckpoint stated, long[] kept) {
        int[] weights = new int[kept.length];
        for (int i = 0; i < kept.length; i++)
            if (kept[i] != RecordLocation.NOWHERE)
                weights[i] = entries.weight(stated.previousIndex() + 1 + i);
        return weights;
    }

    private List<Long> keptConfigurations(ReplicaCheckpoint stated, long[] kept) {
        long first = stated.previousIndex() + 1;
        return configurations.stream()
                .filter(each -> each >= first && each <= stated.lastIndex())
                .filter(each -> kept[(int) (each - first)] != RecordLocation.NOWHERE)
                .toList();
    }

    private long[] keptLocations(ReplicaCheckpoint stated) {
        long from = stated.previousIndex() + 1;
        long[] kept = new long[(int) (stated.lastIndex() - stated.previousIndex())];
        TermStarts theirs = new TermStarts();
        theirs.replace(stated.terms());
        for (int i = 0; i < kept.length; i++) {
            long index = from + i;
            boolean ours = index > previousIndex && index <= lastIndex();
            if (ours && terms.at(index) == theirs.at(index)) kept[i] = entries.location(index);
        }
        return kept;
    }

    /// The last step of a recovery.
    void checkForMissingEntries() {
        long missing = firstPresumedEntry;
        for (long i = entries.first(); i < entries.end(); i++)
            if (entries.location(i) == RecordLocation.NOWHERE) missing = Math.max(missing, i);
        if (missing == 0 || corruption != null) return;
        markCorrupt("entry " + missing + " is lost");
        lacksOnlyUpTo = missing;
    }

    /// Records that this entry is a configuration, when it is recovered out of order.
    void configurationAt(long index) {
        if (configurations.contains(index)) return;
        configurations.add(index);
        configurations.sort(null);
    }

    @Override
    public String toString() {
        return key
                + " "
                + previousIndex
                + ".."
                + lastIndex()
                + (closed ? " closed" : "")
                + (corruption == null ? "" : " corrupt: " + corruption);
    }
}
