package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A transaction's part in [ParentMarks]: the marks that it has written, and those that its
/// children have met.
public final class MarkedParents {
    private static final int PAGE_ENTRIES = 256;

    /// An entry of the index of a foreign key.
    private record Entry(Bytes key, Bytes rowKey, long timestamp) {}

    /// A child that an open commit may give its parent once more. The deletion does not wait for
    /// that, because its action overwrites it.
    private record Rewritten(CellIndex index, Bytes rowKey, Cells cells) {}

    private final Map<Bytes, Rewritten> rewrittenByEntry = new TreeMap<>();

    /// The tables whose definitions its commit relies on.
    final Set<Integer> tableOids = new TreeSet<>();

    private final SqlTransaction transaction;
    private final AvailableWrites writes;
    private final Set<TableDefinition> children = new LinkedHashSet<>();
    private boolean isDecided;

    /// It has locked their parents.
    private final Set<ParentMarks.Mark> met = new LinkedHashSet<>();

    /// They are marked again after a rollback to a savepoint, which may release their locks.
    private final Map<Integer, Set<Bytes>> retiredInStatement = new TreeMap<>();

    MarkedParents(SqlTransaction transaction, AvailableWrites writes) {
        this.transaction = transaction;
        this.writes = writes;
    }

    public ParentMarks marksOf(TableDefinition child, ForeignKey key) {
        return new ParentMarks(writes.store, child, key);
    }

    void forgetRetired() {
        retiredInStatement.clear();
    }

    /// Stops new children of parents that the transaction has removed, and lets the statement see
    /// all others. Takes the parents' entries by their prefixes.
    public void retire(
            TableDefinition child,
            ForeignKey key,
            TableDefinition parent,
            Map<Bytes, Bytes> entries) {
        transaction.database().waitLimit().requireThread();
        Set<Bytes> retired = retiredInStatement.computeIfAbsent(key.oid(), _ -> new TreeSet<>());
        entries.keySet().removeIf(retired::contains);
        if (entries.isEmpty()) return;
        CellConstraints.of(child).requireChecked();
        children.add(child);
        tableOids.add(child.oid());
        writes.store.useOverlappingQuorums();
        ParentMarks marks = marksOf(child, key);
        if (parent.hasCells()) lockAvailable(entries.values());
        var _ =
                AllReplicas.need(
                        "removing a key that constraint \"" + key.name() + "\" refers to",
                        child,
                        () -> {
                            List<ParentMarks.Mark> fresh =
                                    marks.newMarks(entries, transaction.database().unixMicros());
                            transaction.undoLog().addChange(() -> unmark(fresh));
                            marks.write(fresh);
                            awaitChildren(CellIndex.of(child, key), entries.keySet());
                            return true;
                        });
        retired.addAll(entries.keySet());
        writes.readAllReplicas(child);
    }

    /// An available parent has the lock of its [ordered writes][OrderedWrites] instead of an entry.
    private void lockAvailable(Collection<Bytes> rowKeys) {
        KvTransaction locks = transaction.storeForOtherWrites();
        locks.locks().requireLocksOfAbsentKeys();
        var _ =
                locks.lockAll(
                        transaction.database().keyspace(),
                        rowKeys.stream().map(StorageKeys::orderedRow).sorted().toList(),
                        KvTransaction.LockMode.EXCLUSIVE);
    }

    /// Waits for the commits that have written an entry, and not yet its row.
    private void awaitChildren(CellIndex index, Collection<Bytes> prefixes) {
        TableDefinition child = index.table();
        List<Entry> open = new ArrayList<>();
        for (Bytes prefix : prefixes)
            new KvCursor(
                            scan -> CellLayout.scan(child, scan, writes.store::scanAllReplicas),
                            KvScan.ofPrefix(
                                    child.storage().keyspace().name(), prefix, PAGE_ENTRIES))
                    .forEachPage(page -> open.addAll(undecided(index, entriesIn(page, child))));
        if (AllReplicas.awaitCommits(
                transaction.database(), writes.store, () -> !undecided(index, open).isEmpty())) {
            var _ = undecided(index, open);
        }
    }

    private static List<Entry> entriesIn(List<KvPage.Entry> page, TableDefinition child) {
        List<Entry> entries = new ArrayList<>();
        for (KvPage.Entry entry : page) {
            Cell pointer = RowCells.marker(Cells.decode(entry.value()));
            if (pointer != null)
                entries.add(
                        new Entry(
                                entry.key(),
                                AvailableRows.rowKey(child, pointer.value()),
                                pointer.timestamp()));
        }
        return entries;
    }

    /// Fails for a child that the transaction has written without knowing its parent.
    private List<Entry> undecided(CellIndex index, List<Entry> entries) {
        TableDefinition child = index.table();
        var format = new RowCells(child);
        long unixNanos = 1_000 * transaction.database().unixMicros();
        Iterator<Cells> rows =
                writes.store
                        .getAtAllReplicas(
                                child.storage().keyspace().name(),
                                entries.stream()
                                        .map(entry -> CellLayout.storedKey(child, entry.rowKey))
                                        .toList())
                        .iterator();
        List<Entry> open = new ArrayList<>();
        for (Entry entry : entries) {
            Cells row = rows.next();
            boolean isChild = index.keys(entry.rowKey, format.row(row)).contains(entry.key);
            RowEdit own = writes.held().get(entry.rowKey);
            if (isChild && own != null && !index.hasSameWriter(own.seen(), row))
                throw BoundedRow.overtaken();
            if (index.isOvertaken(entry.timestamp, row)) continue;
            if (isChild && entry.timestamp < unixNanos)
                rewrittenByEntry.put(entry.key, new Rewritten(index, entry.rowKey, row));
            else open.add(entry);
        }
        return open;
    }

    /// A copy of a child has no marks, and may have got rows since.
    void requireSameChildren(SqlCatalog newest) {
        for (TableDefinition child : children)
            if (!writes.isDiscarded(child) && !newest.hasRowsOf(child))
                throw SchemaChange.conflict();
        rewrittenByEntry.values().forEach(this::requireUnmoved);
    }

    /// The action misses a child that has just moved away, and the open commit would bring it back.
    private void requireUnmoved(Rewritten row) {
        TableDefinition child = row.index.table();
        if (writes.isDiscarded(child)) return;
        RowEdit own = writes.held().get(row.rowKey);
        Cells now =
                own != null
                        ? own.seen()
                        : writes.store
                                .getAtAllReplicas(
                                        child.storage().keyspace().name(),
                                        List.of(CellLayout.storedKey(child, row.rowKey)))
                                .getFirst();
        if (!row.index.hasSameWriter(row.cells, now)) throw BoundedRow.overtaken();
    }

    /// Locks the marked parents of the references that these changes write, and fails if one is
    /// gone. Returns whether it has met a new mark.
    boolean lockMarked(List<AvailableWrites.Change> changes, SqlCatalog catalog) {
        int before = met.size();
        for (RowCells format :
                changes.stream().map(AvailableWrites.Change::format).distinct().toList())
            for (ForeignKey key : format.table().foreignKeys()) {
                TableDefinition parent = catalog.table(key.parentOid());
                if (!CellConstraints.marksParents(format.table(), key, parent)) continue;
                ParentMarks marks = marksOf(format.table(), key);
                for (ParentMarks.Mark mark :
                        marks.find(writtenPrefixes(CellIndex.of(format.table(), key), changes))
                                .values()) lock(marks, mark, parent, changes);
            }
        return met.size() > before;
    }

    private static Set<Bytes> writtenPrefixes(
            CellIndex index, List<AvailableWrites.Change> changes) {
        Set<Bytes> prefixes = new TreeSet<>();
        for (AvailableWrites.Change change : changes)
            index.writtenPrefix(change.edit().key(), change.write()).ifPresent(prefixes::add);
        return prefixes;
    }

    private void lock(
            ParentMarks marks,
            ParentMarks.Mark mark,
            TableDefinition parent,
            List<AvailableWrites.Change> changes) {
        met.add(mark);
        tableOids.add(parent.oid());
        transaction.noteRowLock();
        Bytes entry = marks.parentEntry(parent, mark);
        if (parent.hasCells()
                ? !existsUnderLock(marks, parent, entry, changes)
                : transaction
                                .store()
                                .lock(
                                        parent.storage().keyspace().name(),
                                        entry,
                                        KvTransaction.LockMode.EXCLUSIVE)
                        == null)
            throw ConstrainedCommit.violation(
                            SqlState.FOREIGN_KEY_VIOLATION,
                            "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                            transaction.database(),
                            marks.child(),
                            marks.key().name())
                    .withDetail(
                            "A concurrent transaction has removed the key from table \""
                                    + parent.name()
                                    + "\".");
    }

    private boolean existsUnderLock(
            ParentMarks marks,
            TableDefinition parent,
            Bytes rowKey,
            List<AvailableWrites.Change> changes) {
        lockAvailable(List.of(rowKey));
        Cells row =
                AllReplicas.need(
                        "finding a referenced row that was marked for deletion",
                        parent,
                        () -> marks.readLocked(parent, rowKey));
        for (AvailableWrites.Change change : changes)
            if (change.edit().key().equals(rowKey)) row = row.merge(change.write().cells());
        return RowCells.marker(row) != null;
    }

    /// Its own marks stay whatever the outcome; a sweep clears them after a failure.
    void commit(Runnable decision) {
        isDecided = true;
        decision.run();
        met.forEach(mark -> mark.clear(writes.store));
    }

    private void unmark(List<ParentMarks.Mark> marks) {
        forgetRetired();
        if (!isDecided) marks.forEach(mark -> mark.clear(writes.store));
    }
}
