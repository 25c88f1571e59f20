package io.capstan.sql.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads a range page by page. Pages grow, so a query that stops early reads little and a long scan
/// needs few round trips.
public final class KvCursor {
    /// The most rows that one page asks for.
    public static final int MAX_PAGE_ROWS = 4096;

    private static final int GROWTH = 8;

    private final Function<KvScan, KvPage> source;
    private @Nullable KvScan next;

    public KvCursor(Function<KvScan, KvPage> source, KvScan first) {
        this.source = source;
        boolean emptyRange = !first.to().isEmpty() && first.from().compareTo(first.to()) >= 0;
        this.next = emptyRange ? null : first;
    }

    /// The next entries; empty only at the end of the range.
    public List<KvPage.Entry> nextPage() {
        while (next != null) {
            KvScan scan = next;
            KvPage page = source.apply(scan);
            int limit = Math.min(MAX_PAGE_ROWS, scan.limit() * GROWTH);
            next =
                    page.continuation() == null
                            ? null
                            : new KvScan(
                                    scan.keyspace(),
                                    scan.from(),
                                    scan.to(),
                                    limit,
                                    page.continuation());
            if (!page.entries().isEmpty()) return page.entries();
        }
        return List.of();
    }

    boolean isAtEnd() {
        return next == null;
    }

    public void forEachPage(Consumer<List<KvPage.Entry>> action) {
        for (var page = nextPage(); !page.isEmpty(); page = nextPage()) action.accept(page);
    }

    public List<KvPage.Entry> readAll() {
        List<KvPage.Entry> entries = new ArrayList<>();
        forEachPage(entries::addAll);
        return entries;
    }
}
