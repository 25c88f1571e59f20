package io.capstan.sql.table.write;

import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.ChunkReader;
import java.util.ArrayList;
import java.util.List;

/// Loads new indexes of a table in one session.
final class IndexFill {
    /// The load gets entries at the latest when they have so many bytes.
    private static final int BATCH_BYTES = 256 << 10;

    private final StoredPages pages;
    private final RowEntries rows;
    private final TableLoad load;

    IndexFill(
            WritableTable table,
            RowRules rules,
            WriteContext context,
            TableLoad load,
            List<Integer> storageIds) {
        this.load = load;
        pages = new StoredPages(table.definition(), context);
        rows =
                new RowEntries(
                        table,
                        rules,
                        new ChunkReader(context, context.rowsToRead(table.definition())),
                        index -> storageIds.contains(index.storageId()) && index.isMaintained());
    }

    /// Returns the number of rows.
    long run() {
        return pages.forEach(this::add);
    }

    private void add(List<KvPage.Entry> page) {
        List<BoundIndex.Entry> entries = new ArrayList<>(page.size());
        long bytes = 0;
        for (KvPage.Entry stored : page) {
            int counted = entries.size();
            rows.addTo(entries, stored.key(), stored.value());
            while (counted < entries.size()) bytes += entries.get(counted++).key().length();
            if (bytes < BATCH_BYTES) continue;
            load.addEntries(entries);
            entries.clear();
            bytes = 0;
        }
        load.addEntries(entries);
    }
}
