package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.OnlineTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The marks of the deleted parents of one foreign key of an available table, [if it has
/// any][CellConstraints#marksParents]. They are cells in the child's keyspace, so every side that
/// can write a child can read them.
///
/// A child's commit writes its index entry, and then reads the mark. A parent's deletion writes the
/// mark to all replicas, and then reads the entries of all. So at least one of the two sees the
/// other.
///
/// A parent is named by its **prefix**, with which the entries of its children begin. A mark has
/// the key of the parent's entry.
public record ParentMarks(KvCells store, TableDefinition child, ForeignKey key) {
    /// A child trusts no replica of its parent that is further behind, so a mark can end after
    /// that.
    public static final Duration MAX_STALENESS = Duration.ofDays(30);

    private static final int LIFETIME_SECONDS = (int) MAX_STALENESS.plusDays(2).toSeconds();
    private static final int PAGE_ROWS = 256;

    /// `cells` has one for each deletion.
    record Mark(String keyspace, Bytes key, Cells cells) {
        /// No deletion that has written it may commit any more.
        void clear(KvCells store) {
            store.writeLater(
                    keyspace,
                    List.of(
                            new Mutation.Put(
                                    key,
                                    Cells.of(
                                                    cells.all().stream()
                                                            .map(cell ->
                                                                    Cell.tombstone(
                                                                            cell.column(),
                                                                            cell.element(),
                                                                            cell.timestamp()))
                                                            .toList())
                                            .encode())));
        }
    }

    private String keyspace() {
        return child.storage().keyspace().name();
    }

    private List<Bytes> keysOf(Collection<Bytes> prefixes) {
        Bytes partition = CellLayout.parentMarks(child, key);
        return prefixes.stream()
                .map(prefix -> partition.concat(Bytes.ofLong(KeyHash.of(prefix))))
                .toList();
    }

    /// Those of the parents that have one.
    Map<Bytes, Mark> find(Collection<Bytes> prefixes) {
        List<Bytes> keys = keysOf(prefixes);
        Iterator<Cells> stored = store.getAtAnyReplica(keyspace(), keys).iterator();
        Iterator<Bytes> prefix = prefixes.iterator();
        Map<Bytes, Mark> found = new TreeMap<>();
        for (Bytes each : keys)
            found.put(prefix.next(), new Mark(keyspace(), each, stored.next().live(0)));
        found.values().removeIf(mark -> mark.cells.isEmpty());
        return found;
    }

    public Set<Bytes> markedAmong(Collection<Bytes> prefixes) {
        return find(prefixes).keySet();
    }

    /// Takes the parents' entries by their prefixes.
    List<Mark> newMarks(Map<Bytes, Bytes> entries, long unixMicros) {
        Bytes writer = new WireWriter().i32(store.randomInt()).i32(store.randomInt()).take();
        Iterator<Bytes> entry = entries.values().iterator();
        List<Mark> marks = new ArrayList<>();
        for (Bytes each : keysOf(entries.keySet()))
            marks.add(
                    new Mark(
                            keyspace(),
                            each,
                            Cells.of(
                                    Cell.value(
                                                    1,
                                                    writer,
                                                    CellIndex.pointer(entry.next()),
                                                    1_000 * unixMicros)
                                            .expiring(LIFETIME_SECONDS, unixMicros / 1_000_000))));
        return marks;
    }

    void write(List<Mark> marks) {
        store.noteWritten(keyspace());
        store.load(
                keyspace(),
                marks.stream()
                        .map(mark -> new Mutation.Put(mark.key, mark.cells.encode()))
                        .toList());
    }

    /// Whoever commits an exclusive lock of it makes the commits of earlier deletions fail.
    Bytes parentEntry(TableDefinition parent, Mark mark) {
        if (parent.hasCells())
            return AvailableRows.rowKey(parent, mark.cells.all().getFirst().value());
        boolean isPrimary =
                parent.primaryKey()
                        .filter(index -> index.oid() == key.parentIndexOid())
                        .isPresent();
        IndexDefinition referenced =
                parent.allIndexes().stream()
                        .filter(index ->
                                isPrimary
                                        ? index.kind() == IndexDefinition.Kind.REFERENCED
                                        : index.oid() == key.parentIndexOid())
                        .findFirst()
                        .orElseThrow();
        return StorageKeys.prefix(referenced.storageId())
                .concat(mark.cells.all().getFirst().value());
    }

    /// An available parent, with the commits of the earlier holders of its lock.
    Cells readLocked(TableDefinition parent, Bytes rowKey) {
        String keyspace = parent.storage().keyspace().name();
        Bytes stored = CellLayout.storedKey(parent, rowKey);
        store.useOverlappingQuorums();
        store.completeCommits(keyspace, stored::equals);
        return store.getAtAllReplicas(keyspace, List.of(stored)).getFirst();
    }

    /// Clears the marks of parents that exist: their deletion has failed, or they were inserted
    /// again. One that is locked is left to the next sweep.
    public void clearAbandoned(Database database, TableDefinition parent) {

        new KvCursor(
                        store::scanAllReplicas,
                        KvScan.ofPrefix(keyspace(), CellLayout.parentMarks(child, key), PAGE_ROWS))
                .forEachPage(page -> {
                    List<Mark> marks =
                            page.stream()
                                    .map(row ->
                                            new Mark(
                                                    keyspace(),
                                                    row.key(),
                                                    Cells.decode(row.value()).live(0)))
                                    .filter(mark -> !mark.cells.isEmpty())
                                    .toList();
                    Set<Bytes> present =
                            presentAmong(
                                    database,
                                    parent,
                                    marks.stream().map(mark -> parentEntry(parent, mark)).toList());
                    for (Mark mark : marks)
                        try {
                            Bytes entry = parentEntry(parent, mark);
                            if (present.contains(entry) && existsUnderLock(database, parent, entry))
                                mark.clear(store);
                        } catch (KvException failure) {
                            if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE)
                                throw failure;
                            store.noteWritten(keyspace());
                        }
                });
    }

    private static Set<Bytes> presentAmong(
            Database database, TableDefinition parent, List<Bytes> entries) {
        Set<Bytes> present = new TreeSet<>();
        if (parent.hasCells()) {
            new KeyRepair(database, parent).read(entries).forEach(row -> present.add(row.key()));
            return present;
        }
        Iterator<@Nullable Bytes> found =
                new OnlineTable(database, parent)
                        .write(separate ->
                                separate.getAll(parent.storage().keyspace().name(), entries))
                        .iterator();
        for (Bytes entry : entries) if (found.next() != null) present.add(entry);
        return present;
    }

    private boolean existsUnderLock(Database database, TableDefinition parent, Bytes entry) {
        if (!parent.hasCells())
            return new OnlineTable(database, parent)
                    .write(separate ->
                            separate.lockNoWait(
                                            parent.storage().keyspace().name(),
                                            entry,
                                            KvTransaction.LockMode.EXCLUSIVE)
                                    != null);
        return new KeyRepair(database, child)
                .withDefinition(
                        parent,
                        separate -> {
                            separate.locks().requireLocksOfAbsentKeys();
                            var _ =
                                    separate.lockNoWait(
                                            database.keyspace(),
                                            StorageKeys.orderedRow(entry),
                                            KvTransaction.LockMode.EXCLUSIVE);
                            return RowCells.marker(readLocked(parent, entry)) != null;
                        });
    }
}
