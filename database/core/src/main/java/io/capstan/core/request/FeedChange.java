package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import java.util.Optional;

/// One change of one row, as a feed delivers it.
///
/// - `time`: the timestamp of the write or commit. All changes of a transaction have the same.
/// - `row`: the row afterwards; empty if it was deleted.
/// - `previous`: the row just before; empty if there was none, or if the feed does not ask for it.
/// - `isFromScan`: whether the first scan found the row. `time` is then that of its last write.
/// - `merged`: only in a leaderless table, the row with all its versions.
public record FeedChange(
        Bytes key,
        HybridTime time,
        Optional<Row> row,
        Optional<Row> previous,
        boolean isFromScan,
        Optional<VersionedRow> merged) {
    /// A put or, without a row, a deletion.
    public static FeedChange written(Bytes key, HybridTime time, Optional<Row> row) {
        return new FeedChange(key, time, row, Optional.empty(), false, Optional.empty());
    }

    /// A row of the first scan.
    public static FeedChange scanned(Row row) {
        return new FeedChange(
                row.key(),
                row.version(),
                Optional.of(row),
                Optional.empty(),
                true,
                Optional.empty());
    }

    public FeedChange withPrevious(Optional<Row> before) {
        return new FeedChange(key, time, row, before, isFromScan, merged);
    }

    public boolean isDeletion() {
        return row.isEmpty();
    }
}
