package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks deferrable primary keys and unique constraints. Their indexes take duplicates, so that a
/// statement or transaction can pass through states that have some.
///
/// A check locks the key that a unique index would have for the values, and then counts the entries
/// that begin with it. So of two writers of equal values, the second waits for the first and sees
/// its entry. The commit verifies the count, which keeps the constraint also if the lock is lost.
public final class DeferrableKeys {
    /// The store also reads the entries that the transaction has deleted.
    private static final int ENTRIES_PER_PAGE = 64;

    private static final RowLock SHARED = new RowLock(false, RowLock.WaitPolicy.WAIT);

    private DeferrableKeys() {}

    /// Whether another row must not have this key.
    static boolean mustBeUnique(IndexDefinition index, @Nullable Object[] key) {
        return !index.nullsDistinct() || !TableLink.hasNull(key);
    }

    static void verify(List<KeyCheck> checks, WriteContext context) {
        Map<TableLink, SortedSet<Bytes>> locks = new LinkedHashMap<>();
        for (KeyCheck check : checks)
            locks.computeIfAbsent(check.link(), _ -> new TreeSet<>())
                    .add(check.link().parentEntry(check.key()));
        locks.forEach((link, keys) -> {
            var _ = context.transaction().rows(link.child()).lockForWrite(List.copyOf(keys));
        });
        context.transaction().advanceSnapshot();
        for (KeyCheck check : checks) verify(check.link(), check.key(), context);
    }

    private static void verify(TableLink link, @Nullable Object[] key, WriteContext context) {
        context.functions().checkInterrupt();
        RowStore rows = context.transaction().rows(link.child());
        List<Bytes> owners = owners(link, key, rows::scan, context);
        if (owners.size() > 1) {
            // Another transaction may be about to delete or change one of them.
            var _ = rows.lock(owners, SHARED);
            context.transaction().advanceSnapshot();
        }
        if (owners(link, key, rows::scanVerified, context).size() <= 1) return;
        context.transaction().rowLocks().confirmLocks(link.child());
        var errors =
                new ConstraintErrors(context.writable(link.child()).stored(), context.functions());
        throw errors.duplicate(
                link.referencedIndex(), errors.describeValues(link.key().columns(), key));
    }

    /// The keys of at least two rows with these values, if there are so many.
    static List<Bytes> owners(
            TableLink link,
            @Nullable Object[] key,
            Function<KvScan, KvPage> scan,
            WriteContext context) {
        StoredTable table = context.writable(link.child()).stored();
        var entries = new KvCursor(scan, link.childEntries(key, ENTRIES_PER_PAGE));
        List<Bytes> found = new ArrayList<>();
        while (found.size() < 2) {
            List<KvPage.Entry> page = entries.nextPage();
            if (page.isEmpty()) break;
            page.forEach(entry -> found.add(table.rowKey(entry.value())));
        }
        return found;
    }

    /// Checks the deferrable keys whose storage has just been filled. Writers are excluded.
    public static void validate(
            WriteContext context, TableDefinition table, List<Integer> storageIds) {
        for (IndexDefinition index : table.indexes())
            if (index.isDeferrable()
                    && !index.isExclusion()
                    && storageIds.contains(index.storageId())) validate(context, table, index);
    }

    /// Entries with equal values are neighbours, and differ only in the row's key at their end.
    private static void validate(
            WriteContext context, TableDefinition table, IndexDefinition index) {
        RowStore rows = context.transaction().rows(table);
        var entries =
                new KvCursor(
                        rows::scan,
                        KeyFormat.Span.ofPrefix(StorageKeys.prefix(index.storageId()))
                                .scan(table, KvCursor.MAX_PAGE_ROWS));
        Bytes previous = Bytes.EMPTY;
        Bytes mayRepeat = Bytes.EMPTY;
        for (var page = entries.nextPage(); !page.isEmpty(); page = entries.nextPage()) {
            context.functions().checkInterrupt();
            for (KvPage.Entry entry : page) {
                Bytes values = entry.key().slice(0, entry.key().length() - entry.value().length());
                if (values.equals(previous) && !values.equals(mayRepeat)) {
                    refuseUnlessNull(context, table, index, entry.value());
                    mayRepeat = values;
                }
                previous = values;
            }
        }
    }

    private static void refuseUnlessNull(
            WriteContext context, TableDefinition table, IndexDefinition index, Bytes pointer) {
        StoredTable stored = context.writable(table).stored();
        Bytes rowKey = stored.rowKey(pointer);
        @Nullable Object[] row =
                stored.decode(
                        rowKey,
                        Objects.requireNonNull(
                                context.transaction()
                                        .rows(table)
                                        .getAll(List.of(rowKey))
                                        .getFirst()),
                        context);
        if (!mustBeUnique(index, TableLink.valuesOf(table, index.columns(), row))) return;
        var errors = new ConstraintErrors(stored, context.functions());
        throw errors.existingDuplicate(index, errors.describe(index.columns(), row));
    }
}
