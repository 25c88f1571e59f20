package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/// Reads ranges of routing keys as ordinary pages, one after the other. That works with every
/// store, and includes the transaction's own writes.
final class PagedRanges {
    private final ScanSource source;
    private final RangeScan.Request request;
    private final Iterator<KeyRange> ranges;
    private final int pageRows;
    private KeyRange range = KeyRange.ALL;
    private Supplier<List<KvPage.Entry>> pages = List::of;

    PagedRanges(ScanSource source, RangeScan.Request request, List<KeyRange> ranges, int pageRows) {
        this.source = source;
        this.request = request;
        this.ranges = (request.backward() ? ranges.reversed() : ranges).iterator();
        this.pageRows = Math.min(pageRows, KvCursor.MAX_PAGE_ROWS);
    }

    /// Empty only at the end.
    List<KvPage.Entry> nextPage() {
        while (true) {
            List<KvPage.Entry> page = pages.get();
            if (page.isEmpty() && !ranges.hasNext()) return page;
            if (page.isEmpty()) open(ranges.next());
            else if (isInRange(page.getFirst()) && isInRange(page.getLast())) return page;
            else {
                if (!request.backward() && isPastRange(page.getLast())) pages = List::of;
                List<KvPage.Entry> inside = page.stream().filter(this::isInRange).toList();
                if (!inside.isEmpty()) return inside;
            }
        }
    }

    private void open(KeyRange next) {
        range = next;
        KvScan scan =
                request.keyspace().ordered()
                        ? KvScan.of(request.keyspace().name(), next, pageRows)
                        : request.page(pageRows, next.from().isEmpty() ? null : next.from());
        pages =
                request.backward()
                        ? new BackwardCursor(source::scan, scan)::nextPage
                        : new KvCursor(source::scan, scan)::nextPage;
    }

    /// A page may exceed the range: a bound was too long for a request, or is one between hashes.
    private boolean isInRange(KvPage.Entry entry) {
        return range.contains(routingKey(entry));
    }

    private boolean isPastRange(KvPage.Entry entry) {
        return !range.until().isEmpty() && routingKey(entry).compareTo(range.until()) >= 0;
    }

    private Bytes routingKey(KvPage.Entry entry) {
        return request.keyspace().ordered()
                ? entry.key()
                : Partitioning.HASH.routingKey(entry.key());
    }
}
