package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Gives every row of a table its entries in a new index. It reads all replicas, since one alone
/// may hold a row that was written before the index.
record IndexBuild(TableRequests requests, StoredIndex index, Consumer<StoreOutcome> done) {
    private static final int PAGE_ROWS = 512;

    void continueAfter(TableEntry table, Bytes after) {
        requests.read(
                table,
                after,
                new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, PAGE_ROWS, after),
                Level.ALL,
                page -> {
                    IndexEntries entries = new IndexEntries(List.of(index));
                    for (Row row : page.rows())
                        entries.add(
                                row.key(), Cells.decode(row.value()).live(requests.nowSeconds()));
                    List<RowWrite> writes = new ArrayList<>();
                    entries.addWritesTo(writes);
                    new RowWriter(requests)
                            .write(
                                    writes,
                                    Level.ALL,
                                    StoreOutcome.Step.SIMPLE,
                                    written -> {
                                        if (written instanceof StoreOutcome.Done
                                                && !page.continuation().isEmpty())
                                            continueAfter(table, page.continuation());
                                        else done.accept(written);
                                    });
                },
                done);
    }
}
