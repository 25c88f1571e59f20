package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.kernel.protocol.RowView;

/// Computes one page of a digest over the keys, values and versions of the rows in a view, in the
/// order of their routing keys.
///
/// The end of a page depends only on the visible rows. So replicas with the same rows produce the
/// same pages, whatever old versions they keep.
final class RowDigest {
    /// A page ends after the row that reaches this many bytes of keys and values.
    static final long MAX_PAGE_BYTES = 4L << 20;

    private final Partitioning partitioning;
    private final Bytes after;
    private final int limit;
    private final RunningDigest fingerprint = new RunningDigest(0);
    private Bytes last = Bytes.EMPTY;
    private Bytes more = Bytes.EMPTY;
    private int rows;
    private long bytes;

    RowDigest(Partitioning partitioning, Query.Digest digest) {
        this.partitioning = partitioning;
        after = digest.after();
        limit = Math.clamp(digest.limit(), 1, Query.MAX_ROWS);
    }

    Result of(RowView state) {
        state.scan(after, this::take);
        return new Result.RowsDigest(rows, Bytes.ofLong(fingerprint.value()), more);
    }

    private boolean take(Row row) {
        if (rows >= limit || bytes >= MAX_PAGE_BYTES) {
            more = partitioning.routingKey(last);
            return false;
        }
        fingerprint.add(row.key()).add(row.value()).add(row.version().value());
        if (row.hasOwnExpiry()) fingerprint.add(row.expiry().value());
        rows++;
        bytes += row.key().length() + row.value().length();
        last = row.key();
        return true;
    }
}
