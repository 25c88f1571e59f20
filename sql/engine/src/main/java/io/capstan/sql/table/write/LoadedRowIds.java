package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives the loaded rows of a table without a primary key the keys that they would have with one on
/// the first column. Adding that key then copies no row. See sql/design/loads.md.
///
/// Invariants
/// 1. These ids are unique: each is above all keys of a storage that only loads have written, and
///    below those that [RowIds] gives out later.
/// 2. The rows keep the order of their insertion. From the first row that does not ascend, all keep
///    their usual ids.
public final class LoadedRowIds {
    private final SqlType type;

    /// Null once a row has not ascended.
    private @Nullable Bytes previous;

    /// For a table that it [#suits]. `highestKey` is empty if the storage is.
    LoadedRowIds(TableDefinition table, Bytes highestKey) {
        type = table.columns().getFirst().type();
        previous =
                highestKey.isEmpty()
                        ? highestKey
                        : highestKey.slice(StorageKeys.PREFIX_BYTES, highestKey.length());
    }

    static boolean suits(TableDefinition table, WriteContext context) {
        return table.primaryKey().isEmpty()
                && beginsWithInteger(table)
                && table.storage().hasSnapshots()
                && SplitAhead.suits(table)
                && context.transaction().database().store().isKnownToAllow(Feature.KEYS_AS_ROW_IDS);
    }

    private static boolean beginsWithInteger(TableDefinition table) {
        return !table.columns().isEmpty()
                && table.columns().getFirst().type().isInteger()
                && table.buckets() == KeyBuckets.NONE;
    }

    /// Replaces the ids in the rows.
    void assign(List<@Nullable Object[]> rows) {
        for (@Nullable Object[] row : rows) {
            if (previous == null) return;
            var key = new WireWriter(2 + Long.BYTES);
            KeyEncoding.write(key, type, row[0]);
            Bytes id = key.take();
            previous = row[0] != null && id.compareTo(previous) > 0 ? id : null;
            if (previous != null) row[row.length - 1] = id;
        }
    }

    /// Whether `old` has rows, and each has the key that `table` would give it. Those keys are then
    /// unique and not NULL. The caller has excluded other writers.
    public static boolean areKeysOf(
            TableDefinition old, TableDefinition table, WriteContext context) {
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        if (!suits(old, context)
                || !beginsWithInteger(table)
                || !key.equals(List.of(old.columns().getFirst().number()))) return false;
        var pages = new StoredPages(old, context);
        KeyRange all = StorageKeys.range(old.storage().id());
        Bytes usualIds = all.from().concat(RowIds.ABOVE_KEYS);
        // A row that was inserted after the load would otherwise show only at the end.
        if (pages.countIfAll(new KeyRange(usualIds, all.until()), _ -> false) != 0) return false;
        Predicate<KvPage.Entry> hasItsKey = hasKeyOf(context.writable(table).stored().format());
        return context.progress()
                        .show("CREATE INDEX", old.oid(), 0, () -> pages.countIfAll(all, hasItsKey))
                > 0;
    }

    private static Predicate<KvPage.Entry> hasKeyOf(RowFormat format) {
        var first = new BitSet();
        first.set(0);
        return row -> {
            Object value = format.decode(row.key(), ChunkedValue.restOf(row.value()), first)[0];
            return value != null && format.key(new Object[] {value}).equals(row.key());
        };
    }
}
