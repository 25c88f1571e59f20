package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Query;
import io.capstan.core.shard.KeyRange;
import java.util.List;

/// Reads the partitions in a range of tokens, page by page.
final class TokenRead {
    private final TableRequests requests;
    private final RowQuery.Tokens query;
    private final Level level;
    private final RowAssembler rows;
    private final Promise<Nothing> done = new Promise<>();
    private final KeyRange keys;
    private int limit;

    TokenRead(
            TableRequests requests,
            RowQuery.Tokens query,
            Level level,
            int expectedRows,
            RowAssembler rows) {
        this.requests = requests;
        this.query = query;
        this.level = level;
        this.rows = rows;
        keys = query.keys();
        limit = Math.clamp(expectedRows, 1, Query.MAX_ROWS);
    }

    Promise<Nothing> start() {
        RowQuery.Position after = query.after();
        if (after == null) {
            scanFrom(keys.from());
        } else {
            Bytes head = RowWrite.headOf(after.partitionKey());
            if (after.clustering() == null || !keys.contains(head)) scanFrom(head.prefixEnd());
            else finishPartition(after, head);
        }
        return done;
    }

    /// A scan that began within a partition would not have its head.
    private void finishPartition(RowQuery.Position after, Bytes head) {
        var rest =
                new RowQuery.Partition(
                        query.table(),
                        after.partitionKey(),
                        List.of(Slice.ALL),
                        false,
                        after.clustering());
        new PartitionRead(requests, rest, level, limit, rows)
                .start()
                .whenDone(
                        done.guard(_ -> {
                            if (rows.isStopped()) done.complete(Nothing.NOTHING);
                            else scanFrom(head.prefixEnd());
                        }),
                        done::fail);
    }

    private void scanFrom(Bytes from) {
        Bytes first = from.compareTo(keys.from()) < 0 ? keys.from() : from;
        requests.table(query.table().name())
                .whenDone(done.guard(table -> fetch(table, first, Bytes.EMPTY)), done::fail);
    }

    private void fetch(TableEntry table, Bytes from, Bytes after) {
        if (!keys.contains(from)) {
            finish();
            return;
        }
        requests.read(
                        table,
                        after.isEmpty() ? from : after,
                        new Query.Scan(from, keys.until(), limit, after),
                        level)
                .whenDone(
                        done.guard(page -> {
                            page.rows().forEach(rows::add);
                            Bytes last = page.continuation();
                            boolean skipsPartition =
                                    !rows.wantsRows() && last.startsWith(rows.head());
                            if (!skipsPartition) limit = PartitionRead.larger(limit);
                            if (rows.isStopped() || last.isEmpty()) finish();
                            else if (skipsPartition)
                                fetch(table, rows.head().prefixEnd(), Bytes.EMPTY);
                            else fetch(table, from, last);
                        }),
                        done::fail);
    }

    private void finish() {
        rows.endPartition();
        done.complete(Nothing.NOTHING);
    }
}
