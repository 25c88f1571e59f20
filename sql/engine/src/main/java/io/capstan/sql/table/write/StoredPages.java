package io.capstan.sql.table.write;

import io.capstan.core.shard.KeyRange;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The rows of a table as they are stored, for a load that needs few of their columns.
record StoredPages(TableDefinition table, WriteContext context) {
    /// The next part is read while one is loaded.
    private static final int OPEN_PARTS = 2;

    /// Whether the rows are plain values under the table's storage id.
    static boolean existFor(TableDefinition table) {
        TableStorage storage = table.storage();
        return storage.keyspace().transactional()
                && !storage.isDirectory()
                && !storage.isKeyValueTable();
    }

    /// Shows its progress, and returns the number of rows.
    long forEach(Consumer<List<KvPage.Entry>> action) {
        return read(
                StorageKeys.range(table.storage().id()),
                page -> {
                    action.accept(page);
                    return true;
                });
    }

    /// The number of these rows; -1 as soon as one fails the test.
    long countIfAll(KeyRange keys, Predicate<KvPage.Entry> test) {
        return read(keys, page -> page.stream().allMatch(test));
    }

    private long read(KeyRange keys, Predicate<List<KvPage.Entry>> goesOn) {
        var request =
                new RangeScan.Request(
                        table.storage().keyspace(),
                        List.of(keys),
                        false,
                        Integer.MAX_VALUE,
                        OPEN_PARTS,
                        context.pushdown());
        var pages = new RangeScan(context.rowsToRead(table), request);
        long rows = 0;
        while (pages.next(() -> ScanProgram.NONE) instanceof RangeScan.Entries(var page)) {
            context.functions().checkInterrupt();
            context.progress().advance(page.size());
            if (!goesOn.test(page)) return -1;
            rows += page.size();
        }
        return rows;
    }
}
