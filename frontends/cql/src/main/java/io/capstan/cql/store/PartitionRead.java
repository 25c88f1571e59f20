package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestLimits;
import io.capstan.kernel.cell.CellKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Reads slices of one partition, page by page. Deleted rows count towards the limit of a page, so
/// it goes on, with larger pages, until the visitor has enough live ones.
final class PartitionRead {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    /// The most single rows in one request.
    private static final int MAX_KEYS = 128;

    private final TableRequests requests;
    private final RowQuery.Partition query;
    private final Level level;
    private final RowAssembler rows;
    private final Promise<Nothing> done = new Promise<>();
    private final Bytes head;

    /// What is still to be read, in the order of the read.
    private final ArrayDeque<Slice> slices = new ArrayDeque<>();

    private int limit;

    PartitionRead(
            TableRequests requests,
            RowQuery.Partition query,
            Level level,
            int expectedRows,
            RowAssembler rows) {
        this.requests = requests;
        this.query = query;
        this.level = level;
        this.rows = rows;
        head = RowWrite.headOf(query.partitionKey());
        limit = Math.clamp(expectedRows, 1, Query.MAX_ROWS);
    }

    Promise<Nothing> start() {
        Bytes after = query.after();
        if (query.table().clustered())
            for (Slice slice : query.reversed() ? query.slices().reversed() : query.slices())
                addStorable(after == null ? slice : rest(slice, after));
        boolean isOver = after != null && (!query.table().clustered() || slices.isEmpty());
        if (isOver
                || query.partitionKey().length() + CellKeys.HEADER_BYTES
                        > RequestLimits.MAX_KEY_BYTES) return Promise.done();
        if (after != null) rows.resume(head);
        requests.table(query.table().name()).whenDone(done.guard(this::fetch), done::fail);
        return done;
    }

    /// No row has a key beyond the limit, so a longer bound can be cut.
    private void addStorable(Slice slice) {
        int room = RequestLimits.MAX_KEY_BYTES - head.length();
        if (slice.isEmpty() || (slice.isOneRow() && slice.from().length() > room) || room < 0)
            return;
        Slice cut =
                slice.isOneRow()
                        ? slice
                        : new Slice(cut(slice.from(), room), cut(slice.until(), room));
        if (!cut.isEmpty()) slices.add(cut);
    }

    private static Bytes cut(Bytes bound, int room) {
        return bound.length() > room + 1 ? bound.slice(0, room + 1) : bound;
    }

    /// The part of the slice that follows this row.
    private Slice rest(Slice slice, Bytes clustering) {
        if (query.reversed()) {
            if (clustering.isEmpty()) return slice;
            boolean endsBefore =
                    !slice.until().isEmpty() && slice.until().compareTo(clustering) <= 0;
            return endsBefore ? slice : new Slice(slice.from(), clustering);
        }
        return slice.from().compareTo(clustering) > 0
                ? slice
                : new Slice(clustering.concat(ZERO), slice.until());
    }

    private void fetch(TableEntry table) {
        if (slices.isEmpty() || slices.element().isOneRow()) fetchRows(table, nextKeys());
        else fetchRange(table, slices.remove());
    }

    private List<Bytes> nextKeys() {
        List<Bytes> keys = new ArrayList<>(2);
        keys.add(head);
        while (keys.size() <= MAX_KEYS && !slices.isEmpty() && slices.element().isOneRow())
            keys.add(head.concat(slices.remove().from()));
        return keys;
    }

    private void fetchRows(TableEntry table, List<Bytes> keys) {
        requests.read(table, head, new Query.Get(keys), level)
                .whenDone(
                        done.guard(page -> {
                            page.rows().forEach(rows::add);
                            if (page.continuation().isEmpty() || !rows.wantsRows()) advance(table);
                            else
                                fetchRows(
                                        table,
                                        keys.subList(
                                                keys.indexOf(page.continuation()), keys.size()));
                        }),
                        done::fail);
    }

    private void fetchRange(TableEntry table, Slice slice) {
        requests.read(
                        table,
                        head,
                        new Query.Slice(head, slice.from(), slice.until(), limit, query.reversed()),
                        level)
                .whenDone(
                        done.guard(page -> {
                            page.rows().forEach(rows::add);
                            if (!page.continuation().isEmpty()) {
                                Slice rest =
                                        rest(slice, CellKeys.clusteringOf(page.continuation()));
                                if (!rest.isEmpty()) slices.addFirst(rest);
                                limit = larger(limit);
                            }
                            advance(table);
                        }),
                        done::fail);
    }

    static int larger(int limit) {
        return Math.min(Query.MAX_ROWS, 4 * limit);
    }

    private void advance(TableEntry table) {
        if (rows.wantsRows() && !slices.isEmpty()) {
            fetch(table);
            return;
        }
        rows.endPartition();
        done.complete(Nothing.NOTHING);
    }
}
