package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.Replacements;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.transaction.PublishedWrites;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Inserts, updates and deletes the rows of one table for one statement.
public sealed class TableWriter permits TreeWriter {
    private record KeyedChange(
            @Nullable KeyedRow before, @Nullable KeyedRow after, boolean keepsKey) {
        KeyedChange(@Nullable KeyedRow before, @Nullable KeyedRow after) {
            this(
                    before,
                    after,
                    before != null && after != null && before.key().equals(after.key()));
        }
    }

    private final WritableTable table;
    private final StoredTable stored;
    private final RowRules rules;
    private final WriteBuffer buffer;
    private final ForeignKeyChecks foreignKeys;
    private final WriteContext context;

    TableWriter(
            WritableTable table,
            RowRules rules,
            WriteBuffer buffer,
            ForeignKeyChecks foreignKeys,
            WriteContext context) {
        this.context = context;
        this.table = table;
        this.stored = table.stored();
        this.rules = rules;
        this.buffer = buffer;
        this.foreignKeys = foreignKeys;
    }

    boolean isFor(WritableTable other) {
        return table.equals(other);
    }

    public RowRules rules() {
        return rules;
    }

    /// Whether this statement has already written the row with this row's key.
    public boolean hasWritten(@Nullable Object[] row) {
        return buffer.hasWrites() && buffer.isWritten(stored.keyOf(row));
    }

    /// Saves [#hasWritten] a round trip for each of these rows.
    public void lookUp(List<@Nullable Object[]> rows) {
        if (buffer.hasStaged()) buffer.lookUp(rows.stream().map(stored::keyOf).toList());
    }

    /// Call it after each batch of rows, so that a large statement can stage its writes.
    public void endBatch() {
        buffer.endBatch();
    }

    /// Inserts one batch.
    public void insert(List<@Nullable Object[]> rows) {
        apply(RowChange.inserting(rows));
        endBatch();
    }

    /// Inserts a row that has passed [RowRules#validate], into a table without foreign keys.
    public void insertValidated(@Nullable Object[] row) {
        addValidated(rules.keyed(row), null, List.of());
        context.rowsInserted(table.definition());
        context.rowsWritten(table.definition(), 1, 1);
    }

    /// Applies changes in order, with at most one round trip. New rows must be complete.
    public void apply(List<RowChange> changes) {
        store(changes);
        for (RowChange change : changes) foreignKeys.rowChanged(table, change);
    }

    /// Passes on what the change means for each table that has the row, unless `triggers` cancel
    /// it. They may alter the new row in place.
    boolean split(
            RowChange change,
            BiPredicate<WritableTable, RowChange> triggers,
            BiConsumer<WritableTable, RowChange> parts) {
        if (!triggers.test(table, change)) return false;
        parts.accept(table, change);
        return true;
    }

    /// Like [#apply], but leaves the foreign keys to the caller.
    void store(List<RowChange> changes) {
        List<KeyedChange> keyed = new ArrayList<>(changes.size());
        boolean changesKeys = !table.indexes().isEmpty();
        boolean deletes = false;
        boolean inserts = false;
        for (RowChange change : changes) {
            keyed.add(keyed(change));
            deletes |= change.after() == null;
            inserts |= change.before() == null;
            changesKeys |= !keyed.getLast().keepsKey();
        }
        boolean hasChunks = context.transaction().hasMetChunks(table.definition());
        boolean hasTransientRows =
                deletes && TransientRows.arePossible(table.definition(), context);
        if (changesKeys || hasChunks) lockKeys(keyed, hasChunks || hasTransientRows);
        int addedRows = 0;
        for (KeyedChange change : keyed) {
            if (change.before() != null)
                buffer.requireUnchanged(
                        change.before().key(), change.after() == null ? "deleted" : "updated");
            List<ChunkedValue> earlier = hasChunks ? chunkedValues(change.before()) : List.of();
            if (hasTransientRows && change.before() != null && change.after() == null)
                new TransientRows(stored, buffer, context).beforeDeletion(change.before().key());
            if (change.before() != null) remove(change.before(), change.after());
            if (change.after() != null)
                add(change.after(), change.before(), change.keepsKey() ? earlier : List.of());
            if (!earlier.isEmpty()) discard(earlier, chunkedValues(change.after()));
            addedRows += change.before() == null ? 1 : change.after() == null ? -1 : 0;
        }
        for (RowChange change : changes)
            if (change.before() != null && change.movedAs() != null)
                buffer.recordMove(stored.keyOf(change.before()));
        if (inserts) context.rowsInserted(table.definition());
        context.rowsWritten(table.definition(), changes.size(), addedRows);
        if (context.transaction().publishedWrites().hasPublications()) noteUpdates(keyed);
    }

    private void noteUpdates(List<KeyedChange> changes) {
        PublishedWrites published = context.transaction().publishedWrites();
        TableDefinition definition = table.definition();
        var changed = new BitSet();
        for (KeyedChange change : changes) {
            KeyedRow before = change.before();
            KeyedRow after = change.after();
            if (before == null || after == null) continue;
            if (!change.keepsKey()) published.add(definition, PublishedWrites.Kind.INSERT);
            for (int i = 0; i < definition.columns().size(); i++)
                if (!changed.get(i) && !Objects.equals(before.values()[i], after.values()[i]))
                    changed.set(i);
        }
        published.addNewValues(definition, changed);
    }

    private void lockKeys(List<KeyedChange> changes, boolean needsOldRows) {
        List<Bytes> keys = new ArrayList<>();
        for (KeyedChange change : changes) {
            addKeysToLock(change, keys);
            if (needsOldRows && change.before() != null) keys.add(change.before().key());
        }
        buffer.lockForRemoval(vacatedKeys(changes));
        buffer.lock(keys);
        buffer.announceRemoval(freedKeys(changes));
    }

    /// Those under the row's key now. Only the stored row still has those of dropped columns.
    private List<ChunkedValue> chunkedValues(@Nullable KeyedRow row) {
        return row == null
                ? List.of()
                : ChunkedValue.allIn(keyspace(), row.key(), buffer.current(row.key()));
    }

    private void discard(List<ChunkedValue> earlier, List<ChunkedValue> kept) {
        for (ChunkedValue value : earlier)
            if (!kept.contains(value)) context.transaction().chunks().discard(keyspace(), value);
    }

    private String keyspace() {
        return table.definition().storage().keyspace().name();
    }

    /// The unique keys that an INSERT could take afterwards.
    private List<Bytes> freedKeys(List<KeyedChange> changes) {
        List<Bytes> keys = stored.hasRowId() ? new ArrayList<>(0) : vacatedKeys(changes);
        for (KeyedChange change : changes)
            if (change.before() != null)
                for (BoundIndex.Entry entry : change.before().entriesNotIn(change.after()))
                    if (entry.needsCheck()) keys.add(entry.key());
        return keys;
    }

    private static List<Bytes> vacatedKeys(List<KeyedChange> changes) {
        List<Bytes> keys = new ArrayList<>(0);
        for (KeyedChange change : changes)
            if (change.before() != null && !change.keepsKey()) keys.add(change.before().key());
        return keys;
    }

    /// The keys of the rows that have, in the snapshot, a new row's values in a secondary index.
    public List<Bytes> visibleDuplicates(
            List<@Nullable Object[]> rows, List<IndexDefinition> indexes, RowStore snapshot) {
        List<IndexDefinition> secondary =
                indexes.stream().filter(index -> !index.isPrimary()).toList();
        List<Bytes> entries = new ArrayList<>();
        for (@Nullable Object[] row : rows)
            entries.addAll(rules.keyed(row).uniqueKeysIn(secondary));
        List<Bytes> rowKeys = new ArrayList<>();
        for (Bytes found : snapshot.getAll(entries))
            if (found != null) rowKeys.add(stored.rowKey(found));
        return rowKeys;
    }

    /// Locks the unique keys of rows that may be inserted one by one, and the rows that may be
    /// updated instead. Rows sort before their index entries, and UPDATE and DELETE lock in that
    /// order too, so they do not deadlock with this.
    public void lockKeysOf(List<@Nullable Object[]> rows, List<Bytes> duplicates) {
        List<Bytes> uniqueKeys = new ArrayList<>(duplicates);
        for (@Nullable Object[] row : rows)
            addKeysToLock(new KeyedChange(null, rules.keyed(row)), uniqueKeys);
        buffer.lock(uniqueKeys);
    }

    /// Whether a row has this row's key in one of these indexes. If so, the keys of this row do not
    /// stay locked.
    public boolean hasDuplicate(@Nullable Object[] row, List<IndexDefinition> indexes) {
        KeyedRow keyed = rules.keyed(row);
        for (IndexDefinition index : indexes) {
            Bytes key = keyed.uniqueKeyIn(index);
            if (key == null || !isTaken(index, key, null)) continue;
            confirmRow(key);
            if (!buffer.isWritten(key)) {
                List<Bytes> keys = new ArrayList<>();
                addKeysToLock(new KeyedChange(null, keyed), keys);
                buffer.unlock(keys);
            }
            return true;
        }
        return false;
    }

    /// Validates a new row. Returns, locked, the row that has its key in one of these indexes.
    public @Nullable Object @Nullable [] findDuplicate(
            @Nullable Object[] row, List<IndexDefinition> indexes) {
        rules.validate(row);
        KeyedRow keyed = rules.keyed(row);
        for (IndexDefinition index : indexes) {
            Bytes key = keyed.uniqueKeyIn(index);
            Bytes found = key == null ? null : buffer.current(key);
            if (found == null) continue;
            Bytes rowKey = index.isPrimary() ? keyed.key() : stored.rowKey(found);
            confirmRow(rowKey);
            Bytes value = buffer.current(rowKey);
            // Only if the lock on the entry was lost; the commit would fail as well.
            if (value == null)
                throw new KvException(
                        KvException.Kind.SERIALIZATION,
                        "could not serialize access due to concurrent delete");
            return stored.decode(rowKey, value, context);
        }
        return null;
    }

    /// ON CONFLICT must not move a row to another partition.
    public void requireInPlace(@Nullable Object[] before, @Nullable Object[] after) {}

    /// Validates new rows, and leaves out those that have a duplicate in the snapshot. It keeps no
    /// locks, so transactions that skip the same row do not wait for each other.
    public List<@Nullable Object[]> withoutVisibleDuplicates(
            List<@Nullable Object[]> rows, List<IndexDefinition> indexes, RowStore snapshot) {
        List<IndexDefinition> valid = indexes.stream().filter(IndexDefinition::isValid).toList();
        List<Bytes> keys = new ArrayList<>();
        List<Integer> rowOfKey = new ArrayList<>();
        if (buffer.hasStaged())
            buffer.lookUp(
                    rows.stream()
                            .flatMap(row -> rules.keyed(row).uniqueKeysIn(indexes).stream())
                            .toList());
        for (int i = 0; i < rows.size(); i++) {
            rules.validate(rows.get(i));
            for (Bytes key : rules.keyed(rows.get(i)).uniqueKeysIn(valid)) {
                if (buffer.isWritten(key)) continue;
                keys.add(key);
                rowOfKey.add(i);
            }
        }
        var duplicates = new BitSet();
        snapshot.areTaken(keys).stream()
                .forEach(i -> {
                    confirmRow(keys.get(i));
                    duplicates.set(rowOfKey.get(i));
                });
        List<@Nullable Object[]> remaining = new ArrayList<>();
        for (int i = duplicates.nextClearBit(0);
                i < rows.size();
                i = duplicates.nextClearBit(i + 1)) remaining.add(rows.get(i));
        return remaining;
    }

    /// The locked row with this key.
    @Nullable Object[] current(Bytes key) {
        return stored.decode(key, Objects.requireNonNull(buffer.current(key)), context);
    }

    /// The value after the statement's writes so far, and after those of a transaction that holds
    /// the row. No lock stays.
    @Nullable Bytes newest(Bytes key) {
        if (buffer.isWritten(key)) return buffer.current(key);
        RowStore rows = context.transaction().rows(table.definition());
        Bytes value =
                rows.lock(List.of(key), new RowLock(false, RowLock.WaitPolicy.WAIT)).getFirst();
        rows.undoLock(List.of(key));
        return value;
    }

    void lockAll(List<Bytes> keys) {
        buffer.lock(keys);
    }

    boolean hasWritten(Bytes key) {
        return buffer.isWritten(key);
    }

    void lookUpKeys(List<Bytes> keys) {
        buffer.lookUp(keys);
    }

    void publish() {
        buffer.publish();
    }

    void flush() {
        buffer.flush();
    }

    private KeyedChange keyed(RowChange change) {
        KeyedRow before = change.before() == null ? null : rules.keyed(change.before());
        @Nullable Object[] after = change.after();
        if (after == null) return new KeyedChange(before, null);
        return before != null && stored.sharesKey(before.values(), after)
                ? new KeyedChange(before, rules.keyed(after, before.key()), true)
                : new KeyedChange(before, rules.keyed(after));
    }

    private void addKeysToLock(KeyedChange change, List<Bytes> keys) {
        if (change.before() != null) {
            for (BoundIndex.Entry entry : change.before().entriesNotIn(change.after())) {
                if (entry.unique()) keys.add(entry.key());
            }
        }
        if (change.after() == null) return;
        if (!stored.hasRowId() && !change.keepsKey()) keys.add(change.after().key());
        for (BoundIndex.Entry entry : change.after().entriesNotIn(change.before())) {
            if (entry.needsCheck()) keys.add(entry.key());
        }
    }

    private void remove(KeyedRow row, @Nullable KeyedRow successor) {
        if (successor == null || !successor.key().equals(row.key())) {
            buffer.write(row.key(), null);
            if (!stored.hasRowId() && stored.hasRowVersions())
                context.transaction().replacements().noteRemoval(row.key());
            if (successor != null) buffer.recordMove(row.key());
        }
        for (BoundIndex.Entry entry : row.entriesNotIn(successor))
            if (isOwn(entry)) buffer.write(entry.key(), null);
    }

    private void add(KeyedRow row, @Nullable KeyedRow predecessor, List<ChunkedValue> earlier) {
        if (predecessor != null && table.definition().hasCells())
            confirmViolations(row, predecessor);
        rules.validate(row.values());
        addValidated(row, predecessor, earlier);
    }

    /// A counter that is too low here may have been raised elsewhere.
    private void confirmViolations(KeyedRow row, KeyedRow predecessor) {
        for (WritableTable.Check check : table.checks())
            if (rules.violates(check, row.values()))
                AvailableWrites.of(context.transaction())
                        .confirmViolation(
                                table.definition(), predecessor.key(), check.definition());
    }

    private void addValidated(
            KeyedRow row, @Nullable KeyedRow predecessor, List<ChunkedValue> earlier) {
        boolean takesKey = predecessor == null || !predecessor.key().equals(row.key());
        if (takesKey && !stored.hasRowId() && buffer.current(row.key()) != null)
            throw duplicate(
                    table.definition().primaryKey().orElseThrow(), row.key(), row, predecessor);
        Bytes value = rules.encoder().encode(row, earlier);
        buffer.write(
                row.key(),
                context.transaction().replacements().isDue(row.key()) && stored.hasRowVersions()
                        ? Replacements.mark(value)
                        : value);
        for (BoundIndex.Entry entry : row.entriesNotIn(predecessor)) {
            if (entry.needsCheck() && isTaken(entry.index().definition(), entry.key(), row))
                throw duplicate(entry.index().definition(), entry.key(), row, predecessor);
            buffer.write(entry.key(), entry.value());
        }
    }

    /// Until an index is valid, two rows may have the same unique key, and only one has the entry.
    private boolean isOwn(BoundIndex.Entry entry) {
        if (!entry.unique() || entry.index().definition().isValid()) return true;
        // The build may add a missing entry meanwhile. Only the row's lock prevents that, since a
        // commit does not notice a change of a key that it leaves alone.
        if (!context.transaction().rowLocks().stopBeingOptimistic()) throw Suspension.NEEDS_THREAD;
        return Objects.equals(entry.value(), buffer.current(entry.key()));
    }

    /// Whether a row other than `written` has this unique key. Until an index is valid, an entry
    /// may have outlived its row, so that is read too.
    private boolean isTaken(IndexDefinition index, Bytes key, @Nullable KeyedRow written) {
        Bytes pointer = buffer.current(key);
        if (pointer == null || index.isValid()) return pointer != null;
        Bytes rowKey = stored.rowKey(pointer);
        return (written == null || !rowKey.equals(written.key()))
                && rules.ownerOf(key, rowKey, buffer.current(rowKey)) != null;
    }

    /// For a row that keeps an insert out. The nearest replica may have missed its ordered
    /// deletion.
    private void confirmRow(Bytes key) {
        if (stored.definition().hasCells() && key.intAt(0) == stored.definition().storage().id())
            buffer.confirmLock(key);
    }

    /// A lock ends with its leader. Another transaction may then have made the same change, so that
    /// the row collides with itself. That is a conflict, which a retry resolves. The rows of an
    /// available table are read without locks, so they can be newer than the claim of `key`.
    private SqlException duplicate(
            IndexDefinition index, Bytes key, KeyedRow row, @Nullable KeyedRow predecessor) {
        if (predecessor != null) buffer.confirmLock(predecessor.key());
        if (stored.definition().hasCells()) buffer.confirmLock(key);
        return rules.violations().duplicate(index, rules.describeKey(index, row.values()));
    }
}
