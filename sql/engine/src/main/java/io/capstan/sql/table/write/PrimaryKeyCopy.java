package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.LargeValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads the rows of a table under a new primary key. A stored value has all columns, so its bytes
/// stay as they are, and only the columns that keys and constraints need are decoded.
record PrimaryKeyCopy(StoredTable old, WritableTable table, WriteContext context) {
    /// Whether the stored values of `old` mean the same in `table`.
    static boolean isPossible(TableDefinition old, TableDefinition table) {
        return table.primaryKey().isPresent()
                && table.storage().keyspace().equals(old.storage().keyspace())
                && StoredPages.existFor(table)
                && nullableColumns(old).equals(nullableColumns(table));
    }

    private static List<TableColumn> nullableColumns(TableDefinition table) {
        return table.columns().stream().map(column -> column.withNotNull(false)).toList();
    }

    /// The positions of the values that [#run] shows to its check.
    BitSet decodedColumns() {
        TableDefinition definition = table.definition();
        List<Integer> key = definition.primaryKey().orElseThrow().columns();
        boolean needsAll = !table.indexes().isEmpty() || !table.checks().isEmpty();
        var decoded = new BitSet();
        for (int i = 0; i < definition.columns().size(); i++) {
            TableColumn column = definition.columns().get(i);
            boolean isChanged = !column.equals(old.definition().columns().get(i));
            decoded.set(i, needsAll || isChanged || key.contains(column.number()));
        }
        return decoded;
    }

    /// Returns the number of rows.
    long run(TableLoad load, Consumer<@Nullable Object[]> check) {
        return new StoredPages(old.definition(), context).forEach(page -> copy(page, load, check));
    }

    private void copy(List<KvPage.Entry> page, TableLoad load, Consumer<@Nullable Object[]> check) {
        RowFormat format = table.stored().format();
        BitSet decoded = decodedColumns();
        List<@Nullable Object[]> rows = new ArrayList<>(page.size());
        List<Bytes> values = new ArrayList<>(page.size());
        for (KvPage.Entry entry : page) {
            boolean hasChunks = format.hasChunks(entry.value());
            @Nullable Object[] row =
                    hasChunks
                            ? readWhole(entry)
                            : format.decode(entry.key(), entry.value(), decoded);
            check.accept(row);
            if (hasChunks) {
                load.addEncoded(rows, values);
                rows.clear();
                values.clear();
                load.add(List.<@Nullable Object[]>of(row));
            } else {
                rows.add(row);
                values.add(entry.value());
            }
        }
        load.addEncoded(rows, values);
    }

    /// Chunks belong to the old storage, so their row is encoded anew.
    private @Nullable Object[] readWhole(KvPage.Entry entry) {
        @Nullable Object[] stored = old.decode(entry.key(), entry.value(), context);
        @Nullable Object[] row = new Object[table.stored().width()];
        for (int i = 0; i < row.length; i++) row[i] = LargeValue.load(stored[i]);
        return row;
    }
}
