package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.table.available.AvailableRows;
import io.capstan.sql.table.available.Claims;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.largeobject.OverwrittenBytes;
import io.capstan.sql.table.transaction.OidSet;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.TransactionalRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one statement reads while the statements of its functions and triggers run inside it.
///
/// The store shows a transaction all its writes. A statement must not see those that were made
/// after it began: `SELECT add_row(id) FROM t` would never end. So the view of a statement that may
/// run others is **frozen**. It keeps the earlier value of each key that is written in a table
/// which the statement reads, and shows that value to its readers.
///
/// Its STABLE functions share the view, and may read any table. For them it keeps the values of all
/// tables, while memory allows.
public final class StatementView {
    /// A node of the tree, and the objects around its key and value.
    private static final int ENTRY_BYTES = 128;

    /// A table that nobody has read yet may hold this part of the free memory.
    private static final int FREE_MEMORY_DIVISOR = 2;

    private record Earlier(Bytes key, @Nullable Bytes value) {}

    private final @Nullable StatementView enclosing;
    private final boolean sharesView;

    /// By the oid of the table, then in the order of its scans. Null unless the view is frozen.
    private @Nullable Map<Integer, NavigableMap<Bytes, Earlier>> earlier;

    private @Nullable StatementMemory memory;
    private boolean isReading;
    private boolean ignoresOwnLocks;
    private @Nullable KvSnapshot snapshot;

    /// For the tables that only STABLE functions may read, and have not so far: the size of their
    /// earlier values. Null if the statement calls none. One that `earlier` lacks is forgotten.
    private @Nullable Map<Integer, Long> unreadBytes;

    private final OidSet usedTableOids = new OidSet();
    private @Nullable OverwrittenBytes overwritten;
    private @Nullable List<Relation> choosers;

    /// For an outermost statement.
    public StatementView() {
        this(null, false);
    }

    /// With `sharesView`, as in a STABLE function, the statement sees what the enclosing one sees.
    public StatementView(@Nullable StatementView enclosing, boolean sharesView) {
        this.enclosing = enclosing;
        this.sharesView = sharesView;
    }

    /// Whether the readers may have to correct what the store returns.
    public boolean showsEarlierValues() {
        return earlier != null
                || (sharesView && enclosing != null && enclosing.showsEarlierValues());
    }

    /// Call it before the statement reads. Its readers must then ask for plain pages.
    public void freeze(StatementMemory statementMemory) {
        if (earlier == null) earlier = new TreeMap<>();
        memory = statementMemory;
    }

    /// The frozen statement calls STABLE functions.
    public void mayReadAnyTable() {
        isReading = true;
        if (unreadBytes == null) unreadBytes = new TreeMap<>();
    }

    /// See [NestedSnapshots#holdSnapshot].
    public Optional<Runnable> holdSnapshot(SqlTransaction transaction) {
        return transaction.nested().holdSnapshot(this::readFrom);
    }

    /// The store answers a read of a locked row with its newest value. A statement that both locks
    /// and searches a table must still find the row of its snapshot there.
    public void readPastOwnLocks(SqlTransaction transaction) {
        transaction.database().waitLimit().requireThread();
        holdSnapshot(transaction)
                .ifPresent(resume -> {
                    ignoresOwnLocks = true;
                    resume.run();
                });
    }

    /// Statements inside this one are about to see, lock and change rows that are newer.
    private void readFrom(KvSnapshot held) {
        snapshot = held;
        if (sharesView && enclosing != null) enclosing.readFrom(held);
    }

    public boolean isFrozen() {
        return earlier != null;
    }

    /// The statement reads the table, now or later.
    public void reads(TableDefinition table) {
        uses(table);
        isReading = true;
        keepValuesOf(table);
    }

    private void keepValuesOf(TableDefinition table) {
        if (sharesView && enclosing != null) enclosing.keepValuesOf(table);
        if (earlier == null) return;
        if (unreadBytes != null) {
            if (unreadBytes.containsKey(table.oid()) && !earlier.containsKey(table.oid()))
                throw SqlErrors.of(
                                SqlState.OUT_OF_MEMORY,
                                "a STABLE function first reads \"%s\" after its statement has changed more rows there than fit into memory",
                                table.name())
                        .withHint("Call the function in a statement of its own.");
            unreadBytes.remove(table.oid());
        }
        earlier.computeIfAbsent(table.oid(), _ -> new TreeMap<>());
    }

    private void keepUnreadTable(TableDefinition table) {
        if (earlier != null
                && unreadBytes != null
                && (table.storage().keyspace().transactional() || table.hasCells())
                && !earlier.containsKey(table.oid())
                && unreadBytes.putIfAbsent(table.oid(), 0L) == null)
            earlier.put(table.oid(), new TreeMap<>());
    }

    /// Forgets an unread table instead, if that would hold too much: perhaps nobody will read it.
    private void charge(int tableOid, long bytes) {
        StatementMemory owner = Objects.requireNonNull(memory);
        Long held =
                unreadBytes == null
                        ? null
                        : unreadBytes.computeIfPresent(tableOid, (_, before) -> before + bytes);
        if (held == null || held <= owner.freeBytes() / FREE_MEMORY_DIVISOR) {
            owner.adjust(bytes);
        } else {
            Objects.requireNonNull(earlier).remove(tableOid);
            owner.adjust(bytes - held);
        }
    }

    private List<@Nullable Bytes> inSnapshot(
            TableDefinition table, RowStore rows, List<Bytes> keys) {
        return snapshot != null && rows instanceof TransactionalRows && !keys.isEmpty()
                ? snapshot.getAll(table.storage().keyspace().name(), keys)
                : rows.getAll(keys);
    }

    /// The statement chooses the rows to lock by a join or subquery, which it does not compute
    /// again for a changed row.
    public void choosesRowsByOthers(List<Relation> unlocked) {
        choosers = unlocked;
    }

    public boolean choosesRowsByOthers() {
        return choosers != null;
    }

    public boolean choosesRowsBy(TableDefinition table) {
        return choosers != null
                && choosers.stream()
                        .anyMatch(each ->
                                each.oid() == table.oid()
                                        || table.traits().parentOids().contains(each.oid()));
    }

    /// The statement relies on the table's definition until it ends.
    public void uses(TableDefinition table) {
        usedTableOids.add(table.oid());
    }

    public boolean isUsed(int tableOid) {
        return usedTableOids.contains(tableOid);
    }

    public boolean isUsedAround(int tableOid) {
        return enclosing != null
                && (enclosing.isUsed(tableOid) || enclosing.isUsedAround(tableOid));
    }

    /// Call it before these bytes of a large object are overwritten or cut off.
    public void beforeChange(LargeObjects objects, LargeObject now, long from, long until) {
        if (overwritten == null) overwritten = new OverwrittenBytes();
        overwritten.beforeChange(objects, now, from, until);
        if (enclosing != null) enclosing.beforeChange(objects, now, from, until);
    }

    /// Those from before the statement; empty if it has not changed the object.
    public Optional<Bytes> earlierBytes(
            LargeObjects objects, LargeObject now, long offset, int count) {
        if (sharesView && enclosing != null)
            return enclosing.earlierBytes(objects, now, offset, count);
        return overwritten == null
                ? Optional.empty()
                : overwritten.read(objects, now, offset, count);
    }

    /// The statement has read all its rows.
    public void endReading() {
        isReading = false;
        earlier = null;
        ignoresOwnLocks = false;
    }

    /// Whether this statement and all around it could do with a newer snapshot.
    public boolean needsNoSnapshot() {
        return !isReading && (enclosing == null || enclosing.needsNoSnapshot());
    }

    /// Whether the statement can hand its writes to the transaction without reading them again.
    public boolean mayPublish() {
        return !isReading || earlier != null;
    }

    /// The rows of a table as the statement sees them.
    public RowStore reader(TableDefinition table, RowStore rows) {
        reads(table);
        return corrected(table, rows);
    }

    private RowStore corrected(TableDefinition table, RowStore rows) {
        NavigableMap<Bytes, Earlier> values = earlierIn(table);
        if (values == null && ignoresOwnLocks) values = new TreeMap<>();
        RowStore own = values == null ? rows : new FrozenRows(this, table, rows, values);
        return sharesView && enclosing != null ? enclosing.corrected(table, own) : own;
    }

    private @Nullable NavigableMap<Bytes, Earlier> earlierIn(TableDefinition table) {
        return earlier == null ? null : earlier.get(table.oid());
    }

    /// Call it before these keys are written in the transaction.
    public void beforeWrite(
            TableDefinition table, Collection<Bytes> keys, SqlTransaction transaction) {
        if (enclosing != null) enclosing.beforeWrite(table, keys, transaction);
        keepUnreadTable(table);
        NavigableMap<Bytes, Earlier> known = earlierIn(table);
        if (known == null) return;
        List<Bytes> missing =
                (table.hasCells() ? new Claims(table).rowsAmong(keys) : keys)
                        .stream()
                                .filter(key ->
                                        !known.containsKey(CellLayout.routingKey(table, key)))
                                .toList();
        Iterator<@Nullable Bytes> values =
                inSnapshot(table, transaction.rows(table), missing).iterator();
        long bytes = 0;
        for (Bytes key : missing) {
            Bytes value = values.next();
            bytes += (long) ENTRY_BYTES + key.length() + (value == null ? 0 : value.length());
            known.put(CellLayout.routingKey(table, key), new Earlier(key, value));
        }
        charge(table.oid(), bytes);
    }

    /// Whether a statement inside this one has given the key its `current` value.
    public boolean isChanged(TableDefinition table, Bytes key, Supplier<@Nullable Bytes> current) {
        NavigableMap<Bytes, Earlier> known = earlierIn(table);
        Earlier found = known == null ? null : known.get(CellLayout.routingKey(table, key));
        return found != null && !Objects.equals(found.value(), current.get());
    }

    /// Locks give the newest values, as they do after the change of another transaction.
    private record FrozenRows(
            StatementView view,
            TableDefinition table,
            RowStore rows,
            NavigableMap<Bytes, Earlier> earlier)
            implements RowStore {
        @Override
        public List<@Nullable Bytes> getAll(List<Bytes> keys) {
            List<@Nullable Bytes> values = new ArrayList<>(view.inSnapshot(table, rows, keys));
            for (int i = 0; i < keys.size() && !earlier.isEmpty(); i++) {
                Earlier found = earlier.get(CellLayout.routingKey(table, keys.get(i)));
                if (found != null) values.set(i, found.value());
            }
            return values;
        }

        @Override
        public List<@Nullable Bytes> getChunks(List<Bytes> keys) {
            return rows.getChunks(keys);
        }

        @Override
        public KvPage scan(KvScan scan) {
            KvPage page = rows.scan(scan);
            if (earlier.isEmpty()) return page;
            if (table.hasCells() && scan.from().intAt(0) != table.storage().id()) {
                Map<Bytes, @Nullable Bytes> values = new TreeMap<>();
                for (Earlier old : earlier.values()) values.put(old.key(), old.value());
                return AvailableRows.withEarlierRows(table, scan, page, values);
            }
            var merged = new TreeMap<Bytes, KvPage.Entry>();
            for (KvPage.Entry entry : page.entries())
                merged.put(CellLayout.routingKey(table, entry.key()), entry);
            boolean ordered = table.storage().keyspace().ordered();
            Bytes start =
                    scan.continuation() != null
                            ? scan.continuation()
                            : ordered ? scan.from() : Bytes.EMPTY;
            Bytes end =
                    page.continuation() != null
                            ? page.continuation()
                            : ordered ? scan.to() : Bytes.EMPTY;
            (end.isEmpty() ? earlier.tailMap(start) : earlier.subMap(start, end))
                    .forEach((place, old) -> {
                        if (old.value() == null) merged.remove(place);
                        else if (isIn(scan, old.key()))
                            merged.put(place, new KvPage.Entry(old.key(), old.value()));
                    });
            return new KvPage(List.copyOf(merged.values()), page.continuation());
        }

        private static boolean isIn(KvScan scan, Bytes key) {
            return key.compareTo(scan.from()) >= 0
                    && (scan.to().isEmpty() || key.compareTo(scan.to()) < 0);
        }

        @Override
        public KvPage scanVerified(KvScan scan) {
            return rows.scanVerified(scan);
        }

        @Override
        public void prepareToLock() {
            rows.prepareToLock();
        }

        @Override
        public boolean locksWithoutRisk(Bytes key, RowLock lock) {
            return rows.locksWithoutRisk(key, lock);
        }

        @Override
        public void undoLock(List<Bytes> keys) {
            rows.undoLock(keys);
        }

        @Override
        public void requireSameTable() {
            rows.requireSameTable();
        }

        @Override
        public boolean anyMoved(List<Bytes> keys) {
            return rows.anyMoved(keys);
        }

        @Override
        public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
            return rows.lock(keys, lock);
        }

        @Override
        public void write(Map<Bytes, @Nullable Bytes> values) {
            throw Invariant.violation("a reader writes");
        }
    }
}
