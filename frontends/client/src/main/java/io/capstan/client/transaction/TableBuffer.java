package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.PageRead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a transaction has read, locked and written in one table.
final class TableBuffer {
    /// A row as it was when it was locked.
    static final class LockedRow {
        private LockMode mode;
        private final Optional<Row> row;

        /// Its place among all locks of the transaction.
        long number;

        /// How often the program has asked for it.
        int requests;

        LockedRow(LockMode mode, Optional<Row> row) {
            this.mode = mode;
            this.row = row;
        }

        LockMode mode() {
            return mode;
        }

        void weaken(LockMode earlier) {
            mode = earlier;
        }

        Optional<Row> row() {
            return row;
        }
    }

    /// A request that has made a lock stronger, or has [kept][KeptRows] a row.
    ///
    /// @param before the mode that the lock had; null for a kept row
    record LockChange(long number, Bytes key, @Nullable LockMode before) {}

    final TableEntry table;

    /// By routing key, which is the order of scans.
    final TreeMap<Bytes, Mutation> writes = new TreeMap<>();

    final Map<Bytes, HybridTime> versions = new LinkedHashMap<>();
    final Set<PageRead> pages = new LinkedHashSet<>();
    final SequencedMap<Bytes, LockedRow> locked = new LinkedHashMap<>();
    final List<LockChange> lockChanges = new ArrayList<>(0);

    /// What the commit checks at every isolation level, because the program asked for it.
    final Set<KeyRead> requiredKeys = new LinkedHashSet<>();

    final Set<PageRead> requiredPages = new LinkedHashSet<>();

    /// Reads from before the last staging that no shard holds, because no commit checks them. Only
    /// a move of the snapshot does.
    final Map<Bytes, HybridTime> earlierVersions = new LinkedHashMap<>();

    final Set<PageRead> earlierPages = new LinkedHashSet<>();

    /// Written keys that snapshot isolation need not read.
    final Set<Bytes> uncheckedKeys = new TreeSet<>();

    /// How many of `locked` are older than the latest savepoint.
    int locksBeforeSavepoint;

    /// Whether the commit requires the locks on absent keys.
    boolean checksAbsentLocks;

    /// Those of the rows in `versions` and `pages` that expire; of a page the earliest.
    final Map<Bytes, HybridTime> keyExpiries = new LinkedHashMap<>();

    final Map<PageRead, HybridTime> pageExpiries = new LinkedHashMap<>();

    /// Null until the transaction stages.
    @Nullable StagedKeys staged;

    TableBuffer(TableEntry table) {
        this.table = table;
    }

    Bytes routingKey(Bytes key) {
        return table.policy().partitioning().routingKey(key);
    }

    @Nullable Mutation writeOf(Bytes key) {
        return writes.isEmpty() ? null : writes.get(routingKey(key));
    }

    /// Whether the transaction has written or locked the key, and so knows its row.
    boolean knows(Bytes key) {
        return writeOf(key) != null || locked.containsKey(key);
    }

    /// The same, unless a locked row may have been another one at that time.
    boolean knowsAt(HybridTime time, Bytes key) {
        return writeOf(key) != null
                || (knows(key)
                        && rowOf(key)
                                .filter(row -> row.version().compareTo(time) <= 0)
                                .isPresent());
    }

    /// The row of a key that it [knows][#knows].
    Optional<Row> rowOf(Bytes key) {
        Mutation write = writeOf(key);
        return write != null ? rowOf(write) : Objects.requireNonNull(locked.get(key)).row();
    }

    /// A row that is not committed has no version and no expiry time yet.
    private static Optional<Row> rowOf(Mutation write) {
        return write instanceof Mutation.Put put
                ? Optional.of(new Row(put.key(), put.value(), HybridTime.ZERO))
                : Optional.empty();
    }

    boolean isLocked(Bytes key, LockMode mode) {
        LockedRow held = locked.get(key);
        return held != null && held.mode().includes(mode);
    }

    void countLockRequest(Bytes key) {
        LockedRow held = locked.get(key);
        if (held != null) held.requests++;
    }

    List<Bytes> writtenKeys() {
        return writes.values().stream().map(Mutation::key).toList();
    }

    /// Whether it may have written a row with one of these keys and routing keys.
    boolean hasWritesIn(KeyRange keys, KeyRange routingKeys) {
        if (staged != null && staged.shown.overlaps(routingKeys)) return true;
        for (Map.Entry<Bytes, Mutation> write : writes.tailMap(routingKeys.from()).entrySet()) {
            if (!routingKeys.contains(write.getKey())) return false;
            if (keys.contains(write.getValue().key())) return true;
        }
        return false;
    }

    /// The page with the transaction's own writes, cut to `limit` rows.
    ScanPage withWrites(List<Row> stored, PageRead page, int limit) {
        Bytes end = page.routingKeys().until();
        boolean isLast =
                table.policy().partitioning() == Partitioning.RANGE && !page.keys().contains(end);
        Bytes more = isLast ? Bytes.EMPTY : end;
        SortedMap<Bytes, Mutation> own =
                end.isEmpty()
                        ? writes.tailMap(page.routingKeys().from())
                        : writes.subMap(page.routingKeys().from(), end);
        if (own.isEmpty()) return new ScanPage(stored, more);
        TreeMap<Bytes, Row> merged = new TreeMap<>();
        for (Row row : stored)
            if (writeOf(row.key()) == null) merged.put(routingKey(row.key()), row);
        own.values().stream()
                .filter(write -> page.keys().contains(write.key()))
                .flatMap(write -> rowOf(write).stream())
                .limit(limit + 1L)
                .forEach(row -> merged.put(routingKey(row.key()), row));
        while (merged.size() > limit) more = merged.pollLastEntry().getKey();
        return new ScanPage(List.copyOf(merged.values()), more);
    }

    /// Everything that was read.
    ReadWriteSet reads() {
        ReadWriteSet.Builder set = new ReadWriteSet.Builder();
        for (Map<Bytes, HybridTime> some : List.of(earlierVersions, versions))
            some.forEach((key, version) -> set.add(new KeyRead(key, version)));
        earlierPages.forEach(set::add);
        pages.forEach(set::add);
        return set.build();
    }

    /// What the commit checks and writes. Leaders can lose their locks, so a shared lock is checked
    /// like a read, and an exclusive lock writes the row's value again.
    ReadWriteSet toCommit(boolean checksAllReads) {
        ReadWriteSet.Builder set = new ReadWriteSet.Builder();
        writes.values().forEach(set::add);
        locked.forEach((key, held) -> {
            if (held.mode().isExclusive() && writeOf(key) == null)
                set.add(rewrite(key, held.row()));
        });
        versions.forEach((key, version) -> {
            if (!checksAllReads && !knows(key)) return;
            if (needsLock(key)) set.add(new KeyRead(key, HybridTime.ZERO), true);
            else set.add(new KeyRead(key, version));
        });
        requiredKeys.forEach(set::add);
        (checksAllReads ? pages : requiredPages).forEach(set::add);
        return set.build();
    }

    /// When the first row expires that the commit checks.
    Optional<HybridTime> firstExpiry(boolean checksAllReads) {
        if (keyExpiries.isEmpty() && pageExpiries.isEmpty()) return Optional.empty();
        ReadWriteSet checked = toCommit(checksAllReads);
        return Stream.concat(
                        checked.keyReads().stream().map(read -> keyExpiries.get(read.key())),
                        checked.pageReads().stream().map(pageExpiries::get))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder());
    }

    static Mutation rewrite(Bytes key, Optional<Row> row) {
        return row.isPresent()
                ? new Mutation.Put(key, row.get().value(), Bytes.EMPTY, Expiry.of(row.get()))
                : new Mutation.Delete(key);
    }

    boolean locksAbsentKey() {
        return !locked.isEmpty() && locked.values().stream().anyMatch(held -> held.row().isEmpty());
    }

    /// Whether only the lock itself can show that nobody else has had it.
    boolean needsLock(Bytes key) {
        LockedRow held = checksAbsentLocks ? locked.get(key) : null;
        return held != null && held.row().isEmpty();
    }
}
