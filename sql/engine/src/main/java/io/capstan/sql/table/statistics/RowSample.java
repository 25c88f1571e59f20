package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvPage;
import java.util.ArrayList;
import java.util.List;

/// A uniform sample of the rows that it has seen, and their exact number.
///
/// It keeps the rows whose keys have the smallest hashes. That needs no random numbers, so the same
/// rows always give the same statistics, and the sample can shrink when rows turn out to be wide.
final class RowSample {
    /// As in PostgreSQL. With more rows or bytes, those with the largest hashes are dropped.
    private static final int MAX_ROWS = 30_000;

    private static final long MAX_BYTES = 8 << 20;

    private record Kept(long hash, KvPage.Entry row) {
        int bytes() {
            return row.key().length() + row.value().length();
        }
    }

    /// In the order of their keys, in which most columns are quick to read and to sort.
    private final List<Kept> kept = new ArrayList<>();

    private long smallestDroppedHash = Long.MAX_VALUE;
    private long keptBytes;
    private long seenRows;

    void add(KvPage.Entry row) {
        seenRows++;
        long hash = hash(row.key());
        if (hash >= smallestDroppedHash) return;
        var copy = new Kept(hash, new KvPage.Entry(row.key().compact(), row.value().compact()));
        kept.add(copy);
        keptBytes += copy.bytes();
        if (kept.size() > MAX_ROWS + MAX_ROWS / 2 || keptBytes > MAX_BYTES + MAX_BYTES / 2)
            shrink();
    }

    /// Dropping many rows at once costs less than keeping them in a heap.
    private void shrink() {
        long[] hashes = kept.stream().mapToLong(Kept::hash).sorted().toArray();
        while (kept.size() > MAX_ROWS || keptBytes > MAX_BYTES) {
            int rows = (int) Math.min(MAX_ROWS, kept.size() * MAX_BYTES / keptBytes);
            smallestDroppedHash = hashes[rows];
            kept.removeIf(row -> row.hash() >= smallestDroppedHash);
            keptBytes = kept.stream().mapToLong(Kept::bytes).sum();
        }
    }

    long seenRows() {
        return seenRows;
    }

    List<KvPage.Entry> rows() {
        shrink();
        return kept.stream().map(Kept::row).toList();
    }

    /// FNV-1a, then the last step of SplitMix64, which spreads neighbouring keys.
    static long hash(Bytes key) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < key.length(); i++) hash = (hash ^ (key.at(i) & 0xff)) * 0x100000001b3L;
        hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
        return hash ^ (hash >>> 31);
    }
}
