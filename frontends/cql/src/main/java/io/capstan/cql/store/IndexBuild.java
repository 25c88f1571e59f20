package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.kernel.cell.Cells;
import io.capstan.serving.cluster.BackgroundJob;
import java.util.ArrayList;
import java.util.List;

/// Gives every row of a table its entries in a new index. It reads all replicas, since one alone
/// may hold a row that was written before the index.
record IndexBuild(TableRequests requests, StoredIndex index, BackgroundJob job) {
    private static final int PAGE_ROWS = 512;

    Promise<Nothing> run(TableEntry table) {
        Bytes[] after = {Bytes.EMPTY};
        job.expect(0);
        return Promise.until(() ->
                job.batch(() -> indexPage(table, after[0]))
                        .map(next -> {
                            after[0] = next;
                            return next.isEmpty();
                        }));
    }

    private Promise<Bytes> indexPage(TableEntry table, Bytes after) {
        var scan = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, PAGE_ROWS, after);
        return requests.read(table, after, scan, Level.ALL)
                .then(page -> writeEntries(page.rows()).map(_ -> page.continuation()));
    }

    private Promise<Nothing> writeEntries(List<Row> rows) {
        job.advance(rows.size());
        IndexEntries entries = new IndexEntries(List.of(index));
        for (Row row : rows)
            entries.add(row.key(), Cells.decode(row.value()).live(requests.nowSeconds()));
        List<RowWrite> writes = new ArrayList<>();
        entries.addWritesTo(writes);
        return new RowWriter(requests).write(writes, Level.ALL, StoreOutcome.Step.SIMPLE);
    }
}
