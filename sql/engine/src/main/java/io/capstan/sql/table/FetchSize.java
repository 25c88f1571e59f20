package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How many rows of one table to fetch by key at once. The store limits a page of a scan in bytes,
/// but returns every row whose key it is given: 4,096 rows of 1 MiB would fill the heap.
public final class FetchSize {
    /// What one fetch should return at most, judged by the widest row so far.
    private static final long TARGET_BYTES = 2 << 20;

    /// The rows of the first fetch, when their width is still unknown.
    static final int FIRST_ROWS = 32;

    private static final long ROW_OVERHEAD_BYTES = 128;

    /// A node reads the keys of one fetch on its event loop, where other requests wait meanwhile.
    private static final int MAX_ROWS = 512;

    private long widestBytes;

    public int rows() {
        return widestBytes == 0 ? FIRST_ROWS : Math.clamp(TARGET_BYTES / widestBytes, 1, MAX_ROWS);
    }

    static long sizeBytes(List<KvPage.Entry> page) {
        long bytes = 0;
        for (KvPage.Entry entry : page)
            bytes += ROW_OVERHEAD_BYTES + entry.key().length() + entry.value().length();
        return bytes;
    }

    /// Learns from these rows, and returns their size in memory.
    public long measure(List<@Nullable Bytes> values) {
        long totalBytes = 0;
        for (Bytes value : values) {
            long bytes = ROW_OVERHEAD_BYTES + (value == null ? 0 : value.length());
            widestBytes = Math.max(widestBytes, bytes);
            totalBytes += bytes;
        }
        return totalBytes;
    }
}
