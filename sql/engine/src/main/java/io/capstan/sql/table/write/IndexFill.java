package io.capstan.sql.table.write;

import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.ChunkReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads new indexes of a table. It decodes only their columns, and takes the keys of the rows as
/// they are stored.
final class IndexFill {
    /// The load gets entries at the latest when they have so many bytes.
    private static final int BATCH_BYTES = 256 << 10;

    private final WritableTable table;
    private final RowRules rules;
    private final WriteContext context;
    private final TableLoad load;
    private final List<BoundIndex> indexes;
    private final BitSet columns = new BitSet();
    private final ChunkReader chunks;

    IndexFill(
            WritableTable table,
            RowRules rules,
            WriteContext context,
            TableLoad load,
            List<Integer> storageIds) {
        this.table = table;
        this.rules = rules;
        this.context = context;
        this.load = load;
        TableDefinition definition = table.definition();
        chunks = new ChunkReader(context, context.rowsToRead(definition));
        indexes =
                table.indexes().stream()
                        .filter(index ->
                                storageIds.contains(index.definition().storageId())
                                        && index.definition().isMaintained())
                        .toList();
        for (BoundIndex index : indexes) {
            if (!index.definition().expressions().isEmpty()) columns.set(0, table.stored().width());
            else index.definition().columns().forEach(its -> columns.set(definition.position(its)));
        }
    }

    /// Returns the number of rows.
    long run() {
        return new StoredPages(table.definition(), context).forEach(this::add);
    }

    private void add(List<KvPage.Entry> page) {
        List<BoundIndex.Entry> entries = new ArrayList<>(page.size());
        long bytes = 0;
        for (KvPage.Entry stored : page) {
            @Nullable Object[] row =
                    chunks.decode(table.stored().format(), stored.key(), stored.value(), columns);
            int counted = entries.size();
            for (BoundIndex index : indexes) rules.addEntries(index, row, stored.key(), entries);
            while (counted < entries.size()) bytes += entries.get(counted++).key().length();
            if (bytes < BATCH_BYTES) continue;
            load.addEntries(entries);
            entries.clear();
            bytes = 0;
        }
        load.addEntries(entries);
    }
}
