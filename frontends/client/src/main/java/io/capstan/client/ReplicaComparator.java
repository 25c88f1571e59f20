package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import java.util.LinkedHashMap;
import java.util.Map;

/// Compares the rows that the replicas of one shard hold as of one time, page by page. If they
/// differ, narrows the difference down to the first row.
///
/// Holds only one page digest per replica at a time, whatever the size of the shard.
public final class ReplicaComparator {
    /// One replica's answer for one page: a digest, or the reason why there is none.
    public sealed interface PageResult {
        record Available(Result.RowsDigest digest) implements PageResult {}

        record Unavailable(String reason) implements PageResult {}
    }

    /// Asks each replica, by name, for the digest of the page of at most `limit` rows after this
    /// routing key.
    @FunctionalInterface
    public interface PageReader {
        Map<String, PageResult> page(Bytes after, int limit);
    }

    /// The result of the comparison.
    public sealed interface ComparisonResult {
        /// All replicas hold the same rows.
        record Equal(long rows, long digest) implements ComparisonResult {}

        /// The first difference is in the row that follows the routing key `after` (empty: the
        /// first row). `found`: the page of this one row, by replica.
        record Different(long equalRows, Bytes after, Map<String, Result.RowsDigest> found)
                implements ComparisonResult {}

        /// Some replicas gave no digest; the others agree as far as they were compared.
        record Unknown(Map<String, String> unavailable) implements ComparisonResult {}
    }

    private final PageReader reader;
    private long rows;
    private long digest;

    private ReplicaComparator(PageReader reader) {
        this.reader = reader;
    }

    public static ComparisonResult compare(PageReader asking) {
        return new ReplicaComparator(asking).compareFrom(Bytes.EMPTY);
    }

    private ComparisonResult compareFrom(Bytes from) {
        Bytes after = from;
        while (true) {
            Map<String, PageResult> said = reader.page(after, Query.MAX_ROWS);
            Map<String, Result.RowsDigest> pages = pages(said);
            if (!agree(pages)) return findFirstDifference(after, pages.size());
            if (pages.size() < said.size()) return new ComparisonResult.Unknown(unavailable(said));
            Result.RowsDigest page = pages.values().iterator().next();
            add(page);
            if (page.continuation().isEmpty()) return new ComparisonResult.Equal(rows, digest);
            after = page.continuation();
        }
    }

    private void add(Result.RowsDigest page) {
        rows += page.rows();
        digest = digest * 31 + page.hash().longAt(0);
    }

    /// Some row of the page after `from` differs among `answered` replicas: halves the page until
    /// one row is left. Where one of them no longer answers and the others agree, it may have been
    /// the one that differed, and where is not known.
    private ComparisonResult findFirstDifference(Bytes from, int answered) {
        Bytes after = from;
        long limit = Query.MAX_ROWS;
        while (limit > 1) {
            long half = limit / 2;
            Map<String, PageResult> said = reader.page(after, (int) half);
            Map<String, Result.RowsDigest> pages = pages(said);
            if (!agree(pages)) {
                limit = half;
                continue;
            }
            if (pages.size() < answered) return new ComparisonResult.Unknown(unavailable(said));
            Result.RowsDigest page = pages.values().iterator().next();
            add(page);
            if (page.continuation().isEmpty()) return new ComparisonResult.Equal(rows, digest);
            after = page.continuation();
            limit -= page.rows();
        }
        Map<String, PageResult> said = reader.page(after, 1);
        Map<String, Result.RowsDigest> found = pages(said);
        if (!agree(found)) return new ComparisonResult.Different(rows, after, found);
        // Without a silent one, the replicas have been repaired meanwhile: the rest may differ too.
        return found.size() < answered
                ? new ComparisonResult.Unknown(unavailable(said))
                : compareFrom(after);
    }

    private static Map<String, String> unavailable(Map<String, PageResult> said) {
        Map<String, String> silent = new LinkedHashMap<>();
        said.forEach((name, each) -> {
            if (each instanceof PageResult.Unavailable(String why)) silent.put(name, why);
        });
        return silent;
    }

    private static Map<String, Result.RowsDigest> pages(Map<String, PageResult> said) {
        Map<String, Result.RowsDigest> pages = new LinkedHashMap<>();
        said.forEach((name, each) -> {
            if (each instanceof PageResult.Available(Result.RowsDigest digest))
                pages.put(name, digest);
        });
        return pages;
    }

    private static boolean agree(Map<String, Result.RowsDigest> pages) {
        return pages.values().stream().distinct().count() <= 1;
    }
}
