package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;

/// One page of a scan over merged rows that leaves out deleted ones. The bounds are those of
/// [KvStateMachine], but only rows with a value count towards the limit.
final class LiveRowPage implements LiveRowScan.Visitor {
    private final Query.Scan scan;
    private final Partitioning partitioning;
    private final int limit;
    private final List<VersionedRow> found = new ArrayList<>();
    private final SeenRows.Builder skipped = new SeenRows.Builder();
    private int live;
    private long bytes;
    private int visited;
    private Bytes last = Bytes.EMPTY;
    private Bytes continuation = Bytes.EMPTY;

    LiveRowPage(Query.Scan scan, Partitioning partitioning) {
        this.scan = scan;
        this.partitioning = partitioning;
        limit = Math.clamp(scan.limit(), 1, Query.MAX_ROWS);
        last = scan.after();
    }

    static FetchResult.LiveRows read(
            FetchRequest.LiveRows wanted, MergedRows rows, Partitioning partitioning) {
        LiveRowPage page = new LiveRowPage(wanted.scan(), partitioning);
        rows.scanLive(page.start(), wanted.now(), wanted.readers(), page);
        return new FetchResult.LiveRows(page.found, page.continuation, page.skipped.build());
    }

    /// The first routing key of the page.
    private Bytes start() {
        Bytes after = scan.after().isEmpty() ? Bytes.EMPTY : DeletedRanges.after(scan.after());
        boolean isLater = partitioning == Partitioning.RANGE && scan.from().compareTo(after) > 0;
        return isLater ? scan.from() : after;
    }

    @Override
    public boolean row(Bytes routingKey, VersionedRow row, boolean isLive) {
        if (isPastTheEnd(row.key()) || isFull()) return false;
        visited(routingKey);
        if (row.key().compareTo(scan.from()) < 0 || isAfterUntil(row.key())) return true;
        found.add(row);
        bytes += row.weight();
        if (isLive) live++;
        return true;
    }

    @Override
    public boolean skipped(Bytes routingKey, VersionedRow row) {
        if (isPastTheEnd(row.key()) || isFull()) return false;
        visited(routingKey);
        skipped.add(row);
        return true;
    }

    @Override
    public void skipped(SeenRows summary) {
        skipped.add(summary);
    }

    private void visited(Bytes routingKey) {
        visited++;
        last = routingKey;
    }

    private boolean isFull() {
        boolean full =
                live >= limit
                        || found.size() >= Query.MAX_ROWS
                        || bytes >= Query.MAX_BYTES
                        || visited >= KvStateMachine.MAX_VISITED;
        if (full) continuation = last;
        return full;
    }

    private boolean isAfterUntil(Bytes key) {
        return !scan.until().isEmpty() && key.compareTo(scan.until()) >= 0;
    }

    private boolean isPastTheEnd(Bytes key) {
        return partitioning == Partitioning.RANGE && isAfterUntil(key);
    }
}
