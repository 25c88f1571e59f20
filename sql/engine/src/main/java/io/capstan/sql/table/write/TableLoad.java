package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.statistics.TablePass;
import io.capstan.sql.table.transaction.BulkLoad;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Puts new rows and their index entries into storage that nobody else uses yet, each storage id
/// through a [SortedLoad]. A duplicate key may be found only by [#finish].
final class TableLoad {
    private static final int MAX_GUESSED_BYTES = 1 << 20;

    private final WritableTable table;
    private final RowRules rules;
    private final WriteContext context;
    private final BiFunction<IndexDefinition, String, SqlException> duplicateError;
    private final BulkLoad target;
    private final int rowStorageId;
    private int rowBytes;

    /// Null unless this load writes the first rows of the table.
    private final @Nullable TablePass pass;

    private final @Nullable LoadedRowIds rowIds;

    /// By storage id. The rows come first, so that a duplicate entry leads to a stored row.
    private final Map<Integer, SortedLoad> loads = new LinkedHashMap<>();

    /// Fills only `storageIds`. `duplicateError` gets the index and a description of the key.
    TableLoad(
            WritableTable table,
            RowRules rules,
            WriteContext context,
            BulkLoad target,
            List<Integer> storageIds,
            BiFunction<IndexDefinition, String, SqlException> duplicateError) {
        this.table = table;
        this.rules = rules;
        this.context = context;
        this.target = target;
        this.duplicateError = duplicateError;
        rowStorageId = table.definition().storage().id();
        pass =
                storageIds.contains(rowStorageId) && target.highestKey(rowStorageId).isEmpty()
                        ? context.statistics()
                                .beginLoad(table.definition(), context.names().catalog())
                        : null;
        rowIds =
                storageIds.contains(rowStorageId) && LoadedRowIds.suits(table.definition(), context)
                        ? new LoadedRowIds(table.definition(), target.highestKey(rowStorageId))
                        : null;
        if (storageIds.contains(rowStorageId))
            add(rowStorageId, table.definition().primaryKey().orElse(null));
        for (BoundIndex bound : table.indexes()) {
            IndexDefinition index = bound.definition();
            if (storageIds.contains(index.storageId()))
                add(index.storageId(), index.isUnique() && !index.isHidden() ? index : null);
        }
    }

    private void add(int storageId, @Nullable IndexDefinition unique) {
        loads.put(
                storageId,
                new SortedLoad(
                        storageId,
                        target,
                        new LoadSplits(new SplitAhead(context, table.definition()), target),
                        rules.memory(),
                        unique == null ? null : entry -> refuse(unique, entry),
                        storageId == rowStorageId ? pass : null));
    }

    /// The rows must be complete and valid.
    void add(List<@Nullable Object[]> rows) {
        if (rowIds != null) rowIds.assign(rows);
        write(rows, this::encode);
    }

    /// For rows whose stored `values` exist already. They need only the columns of their keys.
    void addEncoded(List<@Nullable Object[]> rows, List<Bytes> values) {
        write(rows, keyed -> withValues(keyed, values::get));
    }

    /// For a load that fills only indexes.
    void addEntries(List<BoundIndex.Entry> entries) {
        loads.forEach((storageId, load) -> {
            List<KvPage.Entry> own = new ArrayList<>(entries.size());
            addThoseOf(storageId, entries, own);
            load.add(own);
        });
    }

    private void write(
            List<@Nullable Object[]> rows, Function<List<KeyedRow>, List<KvPage.Entry>> encoder) {
        List<KeyedRow> keyed = new ArrayList<>(rows.size());
        for (@Nullable Object[] row : rows) keyed.add(rules.keyed(row));
        loads.forEach((storageId, load) ->
                load.add(
                        storageId == rowStorageId
                                ? encoder.apply(keyed)
                                : entriesOf(keyed, storageId)));
    }

    /// The values share one array. It has room for a little more per row than the last batch took.
    private List<KvPage.Entry> encode(List<KeyedRow> rows) {
        var out =
                new WireWriter(
                        (int)
                                Math.min(
                                        MAX_GUESSED_BYTES,
                                        rows.size() * (rowBytes + rowBytes / 16 + 1L)));
        RowEncoder encoder = rules.encoder();
        int[] bounds = new int[rows.size() + 1];
        for (int i = 0; i < rows.size(); i++) {
            if (!encoder.appendIfSmall(rows.get(i).values(), out))
                return rows.stream()
                        .map(row -> new KvPage.Entry(row.key(), encoder.encode(row, target)))
                        .toList();
            bounds[i + 1] = out.size();
        }
        rowBytes = out.size() / Math.max(1, rows.size());
        Bytes values = out.take().compact();
        return withValues(rows, i -> values.slice(bounds[i], bounds[i + 1]));
    }

    private static List<KvPage.Entry> withValues(List<KeyedRow> rows, IntFunction<Bytes> values) {
        List<KvPage.Entry> entries = new ArrayList<>(rows.size());
        for (int i = 0; i < rows.size(); i++)
            entries.add(new KvPage.Entry(rows.get(i).key(), values.apply(i)));
        return entries;
    }

    private static List<KvPage.Entry> entriesOf(List<KeyedRow> rows, int storageId) {
        List<KvPage.Entry> entries = new ArrayList<>(rows.size());
        for (KeyedRow row : rows) addThoseOf(storageId, row.entries(), entries);
        return entries;
    }

    private static void addThoseOf(
            int storageId, List<BoundIndex.Entry> entries, List<KvPage.Entry> own) {
        for (BoundIndex.Entry entry : entries)
            if (entry.index().definition().storageId() == storageId)
                own.add(new KvPage.Entry(entry.key(), entry.value()));
    }

    /// Returns when everything is stored.
    void finish() {
        loads.values().forEach(load -> load.finish(context));
        if (pass != null) context.statistics().endLoad(table.definition(), pass);
    }

    private void refuse(IndexDefinition index, KvPage.Entry duplicate) {
        Bytes key = index.isPrimary() ? duplicate.key() : table.stored().rowKey(duplicate.value());
        Bytes value = index.isPrimary() ? duplicate.value() : storedRow(key);
        throw duplicateError.apply(
                index, rules.describeKey(index, table.stored().decode(key, value, context)));
    }

    /// A row that this load has written is newer than the statement's snapshot.
    private Bytes storedRow(Bytes key) {
        if (loads.containsKey(rowStorageId)) context.transaction().advanceSnapshot();
        return Objects.requireNonNull(
                context.transaction().rows(table.definition()).getAll(List.of(key)).getFirst());
    }
}
