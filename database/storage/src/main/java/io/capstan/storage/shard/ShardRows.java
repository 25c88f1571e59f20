package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.protocol.RowView;
import io.capstan.kernel.protocol.RowWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows of one state of a shard, within fixed bounds. Their form depends on the protocol. In
/// tables with a log every row has one version for each change ([UnflushedVersions]). In leaderless
/// tables a row is the merged result of all its versions ([MergedRows]).
///
/// Changes are visible at once and are written to the store with the next batch.
public final class ShardRows {
    /// The most mutations looked up for one answer; the caller requests the rest again.
    private static final int MAX_MUTATIONS = 1024;

    private final SwitchedStore store;
    private final ColdReads coldReads;
    private final VersionSpan span;
    private final Partitioning partitioning;
    private final UnflushedVersions changes;
    private final ClearedRanges cleared;
    private final MergedRows merged;
    private final ShardChanges feeds;
    private final CleanMark cleanMark;
    private StateLayout layout;
    private List<StagedVersions.Commit> stagedCommits = List.of();
    private boolean mergesConcurrentWrites;

    /// The last recorded horizon, which may still wait for its batch.
    private Optional<HybridTime> recordedHorizon = Optional.empty();

    /// The stamp of the last entry whose changes are in the store.
    private HybridTime writtenStamp = HybridTime.ZERO;

    ShardRows(KvStore ofNode, StateLayout layout, ShardDescriptor descriptor, RowCache cache) {
        store = new SwitchedStore(ofNode);
        coldReads = new ColdReads(this, store, descriptor);
        this.layout = layout;
        partitioning = descriptor.partitioning();
        span = new VersionSpan(layout.versions(), descriptor.range());
        cleared = new ClearedRanges(store, section(StoreKeys.CLEARED), span);
        changes =
                new UnflushedVersions(
                        span,
                        partitioning,
                        cache,
                        cleared,
                        new NeighbourRows(span, this::orderedVersionsInMemory));
        feeds =
                new ShardChanges(
                        new StoredChanges(
                                this::latest,
                                span,
                                partitioning,
                                time -> changes.viewOver(latest(), time)));
        merged =
                new MergedRows(
                        store,
                        layout.ownSpace(),
                        partitioning,
                        cache.newPartition(),
                        changes.toClean);
        cleanMark = new CleanMark(store.latest(), layout, descriptor.range(), changes.toClean);
    }

    private Optional<KvStore.View> orderedVersionsInMemory() {
        return partitioning == Partitioning.RANGE && stagedCommits.isEmpty()
                ? store.forReadAhead().map(this::versionsIn)
                : Optional.empty();
    }

    private Bytes section(byte kind) {
        return layout.section(kind);
    }

    /// The store as it is, for records. Versions are read through [#versionsIn].
    KvStore.View stored() {
        return store.latest();
    }

    private KvStore.View latest() {
        return versionsIn(store.latest());
    }

    /// The versions in this present view of the store, with those that are still staged, and the
    /// deletions of cleared ranges.
    KvStore.View versionsIn(KvStore.View view) {
        return versionsIn(view, false);
    }

    private KvStore.View versionsIn(KvStore.View view, boolean jumps) {
        KvStore.View all = cleared.over(view, jumps);
        for (StagedVersions.Commit commit : stagedCommits)
            all = new StagedVersions(view, all, commit);
        return all;
    }

    public ColdReads coldReads() {
        return coldReads;
    }

    public boolean hasStagedCommits() {
        return !stagedCommits.isEmpty();
    }

    void showStagedRows(List<StagedVersions.Commit> commits) {
        stagedCommits = commits;
    }

    /// Any number of rows have got versions at this time, of which no cache has heard.
    void changedUnseen(HybridTime time) {
        changes.forgetStoredRows();
        feeds.writtenUnreported(time);
    }

    /// The next batch has a version of this row that was staged.
    void stagedRowMoved(Bytes routingKey) {
        changes.toClean.add(routingKey);
        cleared.rowWritten(routingKey);
    }

    /// The part of [from, until) that the shard can [#clear].
    Optional<KeyRange> clearable(Bytes from, Bytes until) {
        return partitioning == Partitioning.RANGE && from.compareTo(until) < 0
                ? KeyRangeCheck.overlap(span.range(), new KeyRange(from, until))
                : Optional.empty();
    }

    /// Deletes all rows in the range. No change may wait for its batch.
    void clear(KeyRange keys, HybridTime time, RunningDigest history) {
        var range = new ClearedRange(keys, time, false);
        cleared.put(range);
        history.add(range.encode());
        changedUnseen(time);
    }

    /// Replicas differ in this, so only a leader may ask, before it appends a commit.
    public boolean hasRoomForClearedRange() {
        return cleared.all().count() < ClearedRanges.MAX_RANGES;
    }

    ClearedRanges cleared() {
        return cleared;
    }

    /// The memory in which the shard notes which rows its garbage collector must visit.
    public void limitCleanupNotes(int bytes) {
        changes.toClean.limitTo(bytes);
    }

    /// A later deletion must stay while it hides a staged row.
    private HybridTime latestRemovable() {
        HybridTime latest = HybridTime.MAX;
        for (StagedVersions.Commit commit : stagedCommits)
            latest = HybridTime.min(latest, commit.time().previous());
        return latest;
    }

    StateLayout layout() {
        return layout;
    }

    VersionSpan versionSpan() {
        return span;
    }

    /// See [ShardStore#estimatedBytes(KeyRange)].
    long estimatedBytes(KeyRange routingKeys) {
        Optional<KeyRange> overlap = KeyRangeCheck.overlap(span.range(), routingKeys);
        if (overlap.isEmpty()) return 0;
        KeyRange range = overlap.get();
        if (!mergesConcurrentWrites) {
            VersionSpan part = new VersionSpan(span.section(), range);
            return store.estimatedBytes(part.from(), part.until());
        }
        Bytes section = section(StoreKeys.MERGED);
        Bytes until = range.until().isEmpty() ? section.prefixEnd() : section.concat(range.until());
        VersionSpan pieces = new VersionSpan(section(StoreKeys.PIECES), range);
        return store.estimatedBytes(section.concat(range.from()), until)
                + store.estimatedBytes(pieces.from(), pieces.until());
    }

    /// Switches to the rows of a leaderless table, with this rule for concurrent versions.
    void useConflictRule(ConflictRule rule) {
        mergesConcurrentWrites = true;
        merged.useConflictRule(rule);
    }

    /// Whether the shard belongs to a leaderless table.
    boolean mergesConcurrentWrites() {
        return mergesConcurrentWrites;
    }

    /// Collects a command's writes at this stamp and adds them to the history digest.
    RowWrites writes(HybridTime stamp, RunningDigest history) {
        return changes.writesAt(stamp, history);
    }

    /// See [UnflushedVersions#writeMany].
    void writeMany(List<Mutation> writes, HybridTime stamp, RunningDigest history) {
        changes.writeMany(() -> KvStateMachine.write(writes, writes(stamp, history)));
    }

    /// The log has reached this stamp, which decides which of the newest rows have expired.
    void advanceTo(HybridTime stamp) {
        changes.advanceTo(stamp);
    }

    /// The store has the changes of all entries up to this stamp.
    void writtenUntil(HybridTime stamp) {
        writtenStamp = stamp;
    }

    void merge(Command.Merge merge) {
        merged.merge(merge);
    }

    /// The newest rows, the last of them stamped `applied`.
    RowView newest(HybridTime applied) {
        return mergesConcurrentWrites
                ? mergedAt(applied)
                : changes.viewOver(versionsIn(store.latest(), true), HybridTime.MAX);
    }

    /// The same for a client's query, which may use the [ScanCache].
    RowView newestForQuery(HybridTime applied) {
        return mergesConcurrentWrites || cleared.overlap(span.range())
                ? newest(applied)
                : changes.snapshotOver(latest(), HybridTime.MAX);
    }

    /// The rows as of a time. Everything applied must already be in the store.
    RowView at(HybridTime asOf) {
        Invariant.check(changes.isEmpty(), "%s is read at %s within a batch", layout.shard(), asOf);
        if (mergesConcurrentWrites) return mergedAt(asOf);
        boolean jumps = cleared.all().noneMatch(range -> range.time().isAfter(asOf));
        return changes.viewOver(versionsIn(store.latest(), jumps), asOf);
    }

    /// Like [#at], for transactions; [HybridTime#MAX] reads the newest rows, also within a batch.
    TransactionReader readerAt(HybridTime asOf) {
        return new TransactionReader(changes.snapshotOver(latest(), asOf), partitioning);
    }

    /// A job that reads the part as of a time, under the conditions of [#at]. It must be run, and
    /// then be [ended][PartReader#end].
    public PartReader partReader(RowsToRead.Part part, HybridTime asOf) {
        Invariant.check(changes.isEmpty(), "%s is read at %s within a batch", layout.shard(), asOf);
        KvStore.Snapshot snapshot = store.snapshot();
        PartReader reader =
                stagedCommits.isEmpty() && !cleared.overlap(part.span())
                        ? PartReader.cached(
                                snapshot, changes.scanned(), span, partitioning, part, asOf)
                        : new PartReader(
                                snapshot,
                                versionsIn(snapshot),
                                null,
                                span,
                                partitioning,
                                part,
                                asOf);
        if (!part.partners().isEmpty() && partitioning == Partitioning.RANGE)
            reader.partners = new PartnerRows(versionsIn(snapshot), span, part.partners(), asOf);
        return reader;
    }

    /// Caches those of the rows that the store has in memory. Returns the job that fetches the
    /// others, which must be run.
    public Optional<Readers.Job> fetch(List<Bytes> keys) {
        List<Bytes> onDisk = cacheFromMemory(keys);
        return onDisk.isEmpty()
                ? Optional.empty()
                : Optional.of(new RowFetch(store.snapshot(), span.section(), onDisk));
    }

    /// False if reading the row would wait for the disk.
    public boolean isInMemory(Bytes key) {
        return cacheFromMemory(List.of(key)).isEmpty();
    }

    /// Returns the routing keys of the other rows.
    private List<Bytes> cacheFromMemory(List<Bytes> keys) {
        KvStore.View inMemory = store.inMemory().orElse(null);
        if (inMemory == null || mergesConcurrentWrites || !stagedCommits.isEmpty())
            return List.of();
        List<Bytes> onDisk = new ArrayList<>(0);
        for (Bytes key : keys) {
            Bytes routingKey = partitioning.routingKey(key);
            if (changes.isCached(routingKey) || !span.range().contains(routingKey)) continue;
            try {
                changes.viewOver(versionsIn(inMemory), HybridTime.MAX).cache(routingKey);
            } catch (KvStore.NotInMemory _) {
                onDisk.add(routingKey);
            }
        }
        return onDisk;
    }

    /// The newest rows of a range table, for a program that runs on the host's loop at this time.
    NewestRows programRows(HybridTime time) {
        KvStore.View view = latest();
        return new NewestRows(
                changes.snapshotOver(view, HybridTime.MAX),
                new SnapshotRows(view, span, time),
                changes::newestRows);
    }

    /// The same for a reader thread, under the conditions of [#at].
    SnapshotRows programRows(KvStore.Snapshot snapshot, HybridTime time) {
        return new SnapshotRows(versionsIn(snapshot), span, time);
    }

    KvStore.Snapshot snapshot() {
        return store.snapshot();
    }

    /// Tells this index of all deadlines that are written from now on; null for none.
    public void reportDeadlinesTo(@Nullable DeadlineIndex index) {
        changes.deadlines = index;
    }

    /// False once rows have changed of which the index has not heard.
    public boolean reportsDeadlinesTo(DeadlineIndex index) {
        return index.equals(changes.deadlines);
    }

    /// The changes of the rows, for feeds. Everything applied must be in the store when they read.
    public ShardChanges changes() {
        return feeds;
    }

    /// A section of records beside the rows.
    RecordSection records(byte kind) {
        return new RecordSection(store, section(kind));
    }

    RecordSection records(Bytes space, byte kind) {
        return new RecordSection(store, StoreKeys.section(space, kind));
    }

    private RowView mergedAt(HybridTime now) {
        return new MergedRowView(merged, partitioning, now);
    }

    /// Garbage collection of old versions or, in leaderless tables, of deleted rows that every
    /// replica knows to be deleted. `everywhere`: the mutations that every replica holds; only in
    /// leaderless tables.
    public ShardGc garbageCollector(VectorClock everywhere) {
        return garbageCollector(everywhere, Duration.ZERO);
    }

    /// The same for a table with a `ttl`.
    public ShardGc garbageCollector(VectorClock everywhere, Duration tableTtl) {
        if (merged.conflictRule() == ConflictRule.CELLS)
            return new CellGc(store, merged, everywhere);
        return mergesConcurrentWrites
                ? new TombstoneGc(store, merged, everywhere, tableTtl)
                : new OldVersionGc(
                        store,
                        span,
                        changes.toClean,
                        cleared,
                        changes.scanned(),
                        writtenStamp,
                        this::latestRemovable);
    }

    /// Call it for the last batch of a pass.
    public void markIfClean(ClusterVersion version, KvBatch batch) {
        if (version.allows(Feature.CLEAN_MARKS) && isClean()) cleanMark.put(batch);
    }

    /// Whether nothing is left for the garbage collector.
    public boolean isClean() {
        return changes.isEmpty() && changes.toClean.isEmpty();
    }

    /// A time from which on the state has all versions; empty if none was recorded.
    public Optional<HybridTime> gcHorizon() {
        if (recordedHorizon.isPresent()) return recordedHorizon;
        return store.latest()
                .get(section(StoreKeys.GC_HORIZON))
                .map(stored -> new HybridTime(stored.longAt(0)));
    }

    /// Call it for every batch that removes versions. A record that came with a snapshot must stay
    /// true even if this node has not learned of the raised version yet.
    public void recordGcHorizon(HybridTime horizon, ClusterVersion version, KvBatch batch) {
        if (!version.allows(Feature.GC_HORIZON) && gcHorizon().isEmpty()) return;
        batch.put(section(StoreKeys.GC_HORIZON), Bytes.ofLong(horizon.value()));
        recordedHorizon = Optional.of(horizon);
    }

    /// Gives up inherited outcomes that no entry after this stamp can ask for.
    void releaseExpiredOutcomes(HybridTime stamp, KvBatch batch) {
        layout = layout.releaseExpired(stamp, store.latest(), batch);
    }

    long pendingBytes() {
        return changes.bytes() + merged.changedBytes();
    }

    void addTo(KvBatch batch, ClusterVersion version) {
        merged.pieces.useVersion(version);
        if (!isClean()) cleanMark.delete(batch);
        changes.addTo(batch);
        cleared.drainTo(batch);
        merged.addTo(batch);
    }

    /// The store now contains the changes.
    void written() {
        changes.reportTo(feeds);
        changes.clear(latest());
        merged.clear();
    }

    // ---- where replicas take writes in any order ----------------------------------------------

    MergedRows merged() {
        return merged;
    }

    /// The mutations that the replica holds.
    public DotSet held() {
        return merged.held();
    }

    /// The most live bytes in a row of cells, from which follows when a row counts as large.
    public void useCellRowLimit(int bytes) {
        merged.pieces.useRowLimit(bytes);
    }

    public FetchResult.RowWeights weights(List<Bytes> keys) {
        return new FetchResult.RowWeights(
                keys.stream().map(partitioning::routingKey).map(merged::weight).toList());
    }

    public FetchResult read(FetchRequest wanted) {
        return switch (wanted) {
            case FetchRequest.Rows rows -> versions(rows.query());
            case FetchRequest.RowWeights rows -> weights(rows.keys());
            case FetchRequest.LiveRows rows -> liveRows(rows);
            case FetchRequest.Mutations rows -> mutations(rows.dots(), rows.maxBytes());
            case FetchRequest.Entries _,
                    FetchRequest.Chunk _,
                    FetchRequest.StoredChunks _,
                    FetchRequest.Digest _ ->
                    throw Invariant.violation("%s is no read of rows", wanted);
        };
    }

    /// Reads rows with all their versions.
    public FetchResult.Rows versions(Query query) {
        return new VersionedRowPages(merged, partitioning).read(query);
    }

    /// The rows of a scan without deleted ones that every reader knows to be deleted.
    public FetchResult.LiveRows liveRows(FetchRequest.LiveRows wanted) {
        return LiveRowPage.read(wanted, merged, partitioning);
    }

    /// The rows that these mutations wrote, in their current state: those of at least one mutation,
    /// and no more than `maxBytes` after that.
    public FetchResult.Mutations mutations(DotSet wanted, int maxBytes) {
        return merged.mutations(wanted, maxBytes, MAX_MUTATIONS);
    }

    /// Deletes the record of which keys these mutations wrote, starting after `from`: every replica
    /// holds them.
    public void forgetWrittenKeys(VectorClock from, VectorClock everywhere, KvBatch batch) {
        merged.forget(from, everywhere, batch);
    }
}
