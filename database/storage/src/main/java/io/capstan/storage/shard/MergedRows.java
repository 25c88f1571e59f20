package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.request.Command;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.DotSetCodec;
import io.capstan.core.wire.VersionedRowCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.RowWeight;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The rows of a shard in a leaderless table. For each row it stores every version that no known
/// write replaces, including deletions. It also records which mutations the replica holds, and
/// which keys each of them wrote.
///
/// Changes are visible at once and are written with the batch of the turn, like those of
/// [UnflushedVersions].
///
/// Invariants
/// 1. A mutation counts as held exactly when each of its rows, or something that replaces it, has
///    been merged.
/// 2. Rows, the keys of mutations and the set of held mutations change in the same batch.
/// 3. The cache has rows exactly as the store holds them, but none that [TombstoneGc] may remove.
final class MergedRows {
    /// For at most so many mutations that a reader lacks, a scan lists their rows; beyond that it
    /// lists all deleted ones.
    private static final int MAX_LISTED = 1_024;

    /// Up to so many mutations are deleted one by one. A deleted range slows the reads of all
    /// tables until the store compacts it.
    private static final int MAX_FORGOTTEN_SINGLY = 1_024;

    /// If the mutations of one merge would repeat more bytes of keys, these stay unknown. A replica
    /// that asks this one for them then compares its rows instead.
    private static final int MAX_REPEATED_KEY_BYTES = 64 << 10;

    private final KvStore store;
    private final Bytes section;
    private final Bytes mutations;
    private final Bytes heldKey;
    private final Partitioning partitioning;
    private final RowCache.CachePartition cache;
    private final TreeMap<Bytes, VersionedRow> changed = new TreeMap<>();
    private final TreeMap<Bytes, Optional<Row>> permanent = new TreeMap<>();
    private final Map<Dot, Bytes> writtenKeys = new LinkedHashMap<>();
    private final DeletedRanges deletedRanges = new DeletedRanges();

    /// Deleted rows of the merge in progress.
    private final TreeMap<Bytes, VersionedRow> deleted = new TreeMap<>();

    /// What [CellGc] has made of rows, in a batch that the store may not have yet.
    private final Map<Bytes, Optional<VersionedRow>> purged = new LinkedHashMap<>();

    final RowPieces pieces;
    final RowsToClean toClean;
    private RecentWrites recentWrites = RecentWrites.closed();
    private final DotSet held;
    private final MergedHistory history;
    private boolean heldChanged;
    private long changedBytes;
    private ConflictRule conflictRule = ConflictRule.LWW;

    /// `space`: that of its sections in the store; `cache`: the cache of its rows.
    MergedRows(
            KvStore store,
            Bytes space,
            Partitioning partitioning,
            RowCache.CachePartition cache,
            RowsToClean toClean) {
        this.toClean = toClean;
        this.store = store;
        section = StoreKeys.section(space, StoreKeys.MERGED);
        mutations = StoreKeys.section(space, StoreKeys.MUTATIONS);
        heldKey = StoreKeys.section(space, StoreKeys.HELD);
        pieces = new RowPieces(store, section, StoreKeys.section(space, StoreKeys.PIECES));
        this.partitioning = partitioning;
        this.cache = cache;
        held =
                store.latest()
                        .get(heldKey)
                        .map(stored -> DotSetCodec.INSTANCE.read(new WireReader(stored)))
                        .orElseGet(DotSet::new);
        history = new MergedHistory(held);
    }

    /// Sets the rule for concurrent versions, which comes from the table's policy.
    void useConflictRule(ConflictRule rule) {
        conflictRule = rule;
    }

    DotSet held() {
        return held;
    }

    ConflictRule conflictRule() {
        return conflictRule;
    }

    MergedHistory history() {
        return history;
    }

    // ---- changing ---------------------------------------------------------------------------

    void merge(Command.Merge merge) {
        history.merging(merge, held);
        boolean repairs = merge.mutations().isEmpty();
        for (VersionedRow row : merge.rows()) merge(row, repairs);
        List<Dot> added = new ArrayList<>(merge.mutations().size());
        for (Dot dot : merge.mutations()) if (held.add(dot)) added.add(dot);
        if (!added.isEmpty()) {
            heldChanged = true;
            recordKeys(added, merge.rows());
        }
        if (!merge.coveredMutations().isEmpty()) {
            held.addAll(merge.coveredMutations());
            heldChanged = true;
        }
        reportDeletions();
    }

    /// A repair is always written, because the row may exist only in the cache and be missing from
    /// the store.
    private void merge(VersionedRow row, boolean repairs) {
        Bytes routingKey = partitioning.routingKey(row.key());
        Optional<Bytes> stored = isUnwritten(routingKey) ? Optional.empty() : stored(routingKey);
        if (conflictRule == ConflictRule.CELLS
                && !repairs
                && stored.isPresent()
                && pieces.add(routingKey, stored.get(), row)) {
            changedBytes += stored.get().length() + row.weight();
            toClean.add(routingKey);
            deletedRanges.rowWritten(routingKey);
            return;
        }
        Optional<VersionedRow> known =
                isUnwritten(routingKey)
                        ? row(routingKey)
                        : stored.map(bytes -> pieces.whole(routingKey, bytes));
        VersionedRow next = known.map(ours -> CellRows.merge(conflictRule, ours, row)).orElse(row);
        if (!repairs
                && known.equals(Optional.of(next))
                && stored.filter(RowPieces.Summary::isIn).isEmpty()) return;
        stored.ifPresent(bytes -> pieces.joined(routingKey, bytes));
        changed.put(routingKey, next);
        if (!isClean(next)) toClean.add(routingKey);
        changedBytes += next.weight();
        if (LiveRowScan.isLive(next, HybridTime.ZERO)) deletedRanges.rowWritten(routingKey);
        else deleted.put(routingKey, next);
    }

    /// The size of the rows that merges have built since the last batch.
    long changedBytes() {
        return changedBytes;
    }

    /// Reports deletions once their mutations are held: only those belong to a range.
    private void reportDeletions() {
        deleted.forEach((routingKey, row) -> {
            if (LiveRowScan.isHeld(row, held))
                deletedRanges.rowDeleted(routingKey, SeenRows.of(row), HybridTime.ZERO);
            else deletedRanges.rowWritten(routingKey);
        });
        deleted.clear();
    }

    /// Each mutation gets all keys of its merge, since rows do not tell whose versions they have
    /// replaced. If mutation 1 wrote `a` and `b`, and mutation 2 `b` again, only `a` names the
    /// first. But a replica that fetches it from here must get `b` too, or it would serve an older
    /// value.
    private void recordKeys(List<Dot> added, List<VersionedRow> rows) {
        WireWriter out = new WireWriter();
        out.varint(rows.size());
        for (VersionedRow row : rows) out.bytes(row.key());
        Bytes keys = out.bytes();
        if ((added.size() - 1L) * keys.length() > MAX_REPEATED_KEY_BYTES) return;
        for (Dot dot : added) writtenKeys.put(dot, keys);
    }

    // ---- reading ----------------------------------------------------------------------------

    Optional<VersionedRow> row(Bytes routingKey) {
        VersionedRow pending = changed.get(routingKey);
        if (pending != null) return Optional.of(pending);
        Optional<VersionedRow> rest = purged.isEmpty() ? null : purged.get(routingKey);
        if (rest != null) return rest;
        return stored(routingKey).map(stored -> pieces.whole(routingKey, stored));
    }

    private boolean isUnwritten(Bytes routingKey) {
        return changed.containsKey(routingKey)
                || (!purged.isEmpty() && purged.containsKey(routingKey));
    }

    /// The row, or the summary of its pieces.
    private Optional<Bytes> stored(Bytes routingKey) {
        RowCache.CachedRow known = cache.find(routingKey);
        if (known != null) return known.row().map(Row::value);
        Optional<Bytes> stored = store.latest().get(section.concat(routingKey));
        if (stored.isEmpty()
                || (!RowPieces.Summary.isIn(stored.get()) && isPermanent(decoded(stored.get()))))
            cache.add(routingKey, stored.map(bytes -> cacheableRow(routingKey, bytes)));
        return stored;
    }

    RowWeight weight(Bytes routingKey) {
        Optional<RowWeight> weight =
                isUnwritten(routingKey)
                        ? row(routingKey).map(RowWeight::of)
                        : stored(routingKey).map(stored -> pieces.weight(routingKey, stored));
        return weight.orElse(RowWeight.NONE);
    }

    /// Turns stored rows into the form in which they may leave this replica: without cells that the
    /// head of their partition deletes. Use it for one read.
    UnaryOperator<VersionedRow> shown() {
        return conflictRule == ConflictRule.CELLS
                ? new HeadDeletions(this)
                : UnaryOperator.identity();
    }

    /// Keeps only these versions of the row, once the batch is written.
    void purge(VersionedRow row, List<RowVersion> kept, KvBatch batch) {
        Optional<VersionedRow> rest =
                kept.isEmpty() ? Optional.empty() : Optional.of(new VersionedRow(row.key(), kept));

        if (rest.isEmpty()) batch.delete(section.concat(row.key()));
        else batch.put(section.concat(row.key()), encoded(rest.get()));
        if (kept.size() < row.versions().size()) history.removed(row);
        purged.put(row.key(), rest);
        cache.remove(row.key());
    }

    /// The store has the batch of the last [#purge].
    void purgesWritten() {
        purged.clear();
    }

    /// Whether garbage collection has nothing to do for the row, now or later.
    boolean isClean(VersionedRow row) {
        if (conflictRule != ConflictRule.CELLS) return isPermanent(row);
        for (RowVersion version : row.versions()) if (!version.isLive(HybridTime.MAX)) return false;
        return !deletesRanges(row);
    }

    boolean deletesRanges(VersionedRow row) {
        return conflictRule == ConflictRule.CELLS
                && CellKeys.isHead(row.key())
                && !CellRows.RangeDeletions.of(row).isEmpty();
    }

    Bytes storeKey(Bytes routingKey) {
        return section.concat(routingKey);
    }

    /// Collects the rows of the batches from now on.
    RecentWrites noteWrites() {
        recentWrites.close();
        recentWrites = new RecentWrites();
        return recentWrites;
    }

    /// A row in its stored form, for the cache.
    private static Row cacheableRow(Bytes routingKey, Bytes stored) {
        return new Row(routingKey, stored, HybridTime.ZERO);
    }

    /// Whether the row has a value that never expires.
    private static boolean isPermanent(VersionedRow row) {
        for (RowVersion version : row.versions())
            if (version.value().isPresent() && version.expiry().equals(HybridTime.ZERO))
                return true;
        return false;
    }

    /// Passes the rows with routing keys after `after` (empty: all rows) to `visitor`, in ascending
    /// order, until it returns false.
    void scan(Bytes after, Predicate<VersionedRow> visitor) {
        try (MergedRowCursor cursor = cursor()) {
            boolean more = cursor.seek(after.isEmpty() ? after : DeletedRanges.after(after));
            while (more && visitor.test(cursor.row())) more = cursor.next();
        }
    }

    /// Passes the rows in a range of routing keys to `visitor`, until it returns false.
    void scan(KeyRange keys, boolean descending, Predicate<VersionedRow> visitor) {
        try (MergedRowCursor cursor = cursor()) {
            boolean more = cursor.seek(keys, descending);
            while (more && visitor.test(cursor.row())) more = cursor.next();
        }
    }

    MergedRowCursor cursor() {
        return new MergedRowCursor(store.latest(), section, changed, pieces);
    }

    /// Passes the rows from the routing key `from` on that have a value, and deleted ones that one
    /// of `readers` does not hold; each is the set of mutations that some replica holds.
    void scanLive(Bytes from, HybridTime now, List<DotSet> readers, LiveRowScan.Visitor visitor) {
        Optional<NavigableSet<Bytes>> unknown = keysUnknownTo(readers);
        if (unknown.isPresent())
            new LiveRowScan(this, deletedRanges, now).walk(from, unknown.get(), visitor);
        else scanAll(from, now, visitor);
    }

    private void scanAll(Bytes from, HybridTime now, LiveRowScan.Visitor visitor) {
        try (MergedRowCursor cursor = cursor()) {
            boolean more = cursor.seek(from);
            while (more) {
                VersionedRow row = cursor.row();
                if (!visitor.row(cursor.routingKey(), row, LiveRowScan.isLive(row, now))) return;
                more = cursor.next();
            }
        }
    }

    /// The rows written by mutations that are held here and that some reader lacks; empty if they
    /// are too many, or no longer known.
    private Optional<NavigableSet<Bytes>> keysUnknownTo(List<DotSet> readers) {
        TreeSet<Bytes> unknown = new TreeSet<>();
        for (DotSet reader : readers) {
            DotSet lacking = held.minus(reader);
            if (lacking.count() > MAX_LISTED) return Optional.empty();
            for (Dot dot : lacking.first(MAX_LISTED)) {
                Optional<List<Bytes>> keys = keys(dot);
                if (keys.isEmpty()) return Optional.empty();
                for (Bytes key : keys.get()) unknown.add(partitioning.routingKey(key));
            }
        }
        return Optional.of(unknown);
    }

    /// The rows that these mutations wrote, in their current state. Adds no rows after the mutation
    /// that reaches `maxBytes` of rows.
    FetchResult.Mutations mutations(DotSet wanted, int maxBytes, int maxDots) {
        TreeMap<Bytes, VersionedRow> rows = new TreeMap<>();
        List<Dot> whole = new ArrayList<>();
        DotSet forgotten = new DotSet();
        int bytes = 0;
        for (Dot dot : wanted.first(maxDots)) {
            Optional<Map<Bytes, VersionedRow>> more = rowsOf(dot, rows.keySet());
            if (more.isEmpty()) {
                forgotten.add(dot);
                // Rows that are too large have been read in vain, and the next mutation may share
                // them.
                if (keys(dot).isPresent()) break;
                continue;
            }
            if (!whole.isEmpty() && bytes >= maxBytes && !more.get().isEmpty()) break;
            rows.putAll(more.get());
            for (VersionedRow row : more.get().values()) bytes += row.weight();
            whole.add(dot);
        }
        return new FetchResult.Mutations(whole, List.copyOf(rows.values()), forgotten);
    }

    /// The rows that a mutation wrote, except those in `known`. Empty if the keys are no longer
    /// known, or if the rows have grown too large for one message.
    private Optional<Map<Bytes, VersionedRow>> rowsOf(Dot dot, Set<Bytes> known) {
        Optional<List<Bytes>> keys = keys(dot);
        if (keys.isEmpty()) return Optional.empty();
        Map<Bytes, VersionedRow> rows = new TreeMap<>();
        int bytes = 0;
        for (Bytes key : keys.get()) {
            Bytes routingKey = partitioning.routingKey(key);
            Optional<VersionedRow> row =
                    known.contains(routingKey) ? Optional.empty() : row(routingKey).map(shown());
            if (row.isEmpty()) continue;
            rows.put(routingKey, row.get());
            bytes += row.get().weight();
            if (bytes > Command.Merge.MAX_BYTES) return Optional.empty();
        }
        return Optional.of(rows);
    }

    /// The keys that a mutation wrote, and perhaps more; empty if they are not known.
    private Optional<List<Bytes>> keys(Dot dot) {
        Bytes stored = writtenKeys.get(dot);
        Optional<Bytes> found =
                stored != null ? Optional.of(stored) : store.latest().get(mutationKey(dot));
        return found.map(MergedRows::decodedKeys);
    }

    boolean isArchive(VersionedRow row) {
        return conflictRule == ConflictRule.CRDT && ArchiveRows.isKey(row.key());
    }

    /// Whether the CRDT of this key needs its archive for a search.
    boolean isUnchecked(Bytes key) {
        return row(partitioning.routingKey(key)).filter(ArchiveRows::isUnchecked).isPresent();
    }

    /// Whether the row has changed since the last batch.
    boolean hasChanged(Bytes routingKey) {
        return changed.containsKey(routingKey) || pieces.hasChanged(routingKey);
    }

    /// Deletes the record of which keys these mutations wrote: every replica holds them, so nobody
    /// will request them.
    void forget(VectorClock from, VectorClock everywhere, KvBatch batch) {
        for (Map.Entry<WriterIncarnation, Long> each : everywhere.counts().entrySet()) {
            long first = from.count(each.getKey()) + 1;
            long end = each.getValue() + 1;
            if (end - first > MAX_FORGOTTEN_SINGLY)
                batch.deleteRange(
                        mutationKey(new Dot(each.getKey(), first)),
                        mutationKey(new Dot(each.getKey(), end)));
            else
                for (long count = first; count < end; count++)
                    batch.delete(mutationKey(new Dot(each.getKey(), count)));
        }
    }

    // ---- batches ----------------------------------------------------------------------------

    void addTo(KvBatch batch) {
        pieces.addTo(batch);
        changed.forEach((routingKey, row) -> {
            Bytes stored = encoded(row);
            batch.put(section.concat(routingKey), stored);
            if (isPermanent(row))
                permanent.put(routingKey, Optional.of(cacheableRow(routingKey, stored)));
            else cache.remove(routingKey);
        });
        writtenKeys.forEach((dot, keys) -> batch.put(mutationKey(dot), keys));
        if (!heldChanged) return;
        WireWriter out = new WireWriter();
        DotSetCodec.INSTANCE.write(held, out);
        batch.put(heldKey, out.bytes());
    }

    /// The store now contains the changes.
    void clear() {
        permanent.forEach(cache::update);
        permanent.clear();
        for (Bytes routingKey : pieces.takeWritten()) {
            cache.remove(routingKey);
            recentWrites.add(routingKey);
        }
        changed.keySet().forEach(recentWrites::add);
        changed.clear();
        changedBytes = 0;
        purgesWritten();
        writtenKeys.clear();
        heldChanged = false;
        if (deletedRanges.isCheckDue())
            new LiveRowScan(this, deletedRanges, HybridTime.ZERO)
                    .findRanges(deletedRanges.searchLimit());
    }

    private Bytes mutationKey(Dot dot) {
        return mutations
                .concat(Bytes.ofLong(dot.writer().replica().value()))
                .concat(Bytes.ofLong(dot.writer().epoch()))
                .concat(Bytes.ofLong(dot.number()));
    }

    static Bytes encoded(VersionedRow row) {
        WireWriter out = new WireWriter();
        VersionedRowCodec.INSTANCE.write(row, out);
        return out.bytes();
    }

    static VersionedRow decoded(Bytes stored) {
        return VersionedRowCodec.INSTANCE.read(new WireReader(stored));
    }

    private static List<Bytes> decodedKeys(Bytes stored) {
        WireReader in = new WireReader(stored);
        List<Bytes> keys = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) keys.add(in.bytes());
        return keys;
    }
}
