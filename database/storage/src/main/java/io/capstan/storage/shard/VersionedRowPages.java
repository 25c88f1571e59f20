package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Query;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Answers queries with rows and all their versions, including deleted ones. The pages have the
/// same limits as those of [KvStateMachine].
final class VersionedRowPages {
    private final MergedRows rows;
    private final Partitioning partitioning;

    VersionedRowPages(MergedRows rows, Partitioning partitioning) {
        this.rows = rows;
        this.partitioning = partitioning;
    }

    FetchResult.Rows read(Query query) {
        return switch (query) {
            case Query.Get get -> get(get);
            case Query.Scan scan -> new ScanPage(scan).read();
            case Query.Slice slice -> SlicePage.read(slice, rows);
            case Query.Program _, TransactionQuery _, FeedPoll _ ->
                    throw Invariant.violation("%s in a leaderless table", query);
            case Query.Digest digest ->
                    new ScanPage(
                                    new Query.Scan(
                                            Bytes.EMPTY,
                                            Bytes.EMPTY,
                                            digest.limit(),
                                            digest.after()))
                            .read();
        };
    }

    private FetchResult.Rows get(Query.Get get) {
        List<VersionedRow> found = new ArrayList<>();
        UnaryOperator<VersionedRow> shown = rows.shown();
        long bytes = 0;
        for (Bytes key : get.keys()) {
            if (found.size() == Query.MAX_ROWS || bytes >= Query.MAX_BYTES)
                return new FetchResult.Rows(found, key);
            var row = rows.row(partitioning.routingKey(key)).map(shown);
            if (row.isEmpty()) continue;
            found.add(row.get());
            bytes += row.get().weight();
        }
        return new FetchResult.Rows(found, Bytes.EMPTY);
    }

    /// Collects one page of a scan.
    private final class ScanPage {
        private final Query.Scan scan;
        private final int limit;
        private final List<VersionedRow> found = new ArrayList<>();
        private final UnaryOperator<VersionedRow> shown = rows.shown();
        private long bytes;
        private int visited;
        private Bytes last = Bytes.EMPTY;
        private Bytes more = Bytes.EMPTY;

        ScanPage(Query.Scan scan) {
            this.scan = scan;
            limit = Math.clamp(scan.limit(), 1, Query.MAX_ROWS);
        }

        FetchResult.Rows read() {
            Bytes after = scan.after();
            if (partitioning == Partitioning.RANGE && scan.from().compareTo(after) > 0) {
                after = scan.from();
                rows.row(after).ifPresent(this::take);
            }
            rows.scan(after, this::take);
            return new FetchResult.Rows(found, more);
        }

        private boolean take(VersionedRow row) {
            boolean full = found.size() >= limit || bytes >= Query.MAX_BYTES;
            if (full || visited >= KvStateMachine.MAX_VISITED) {
                more = partitioning.routingKey(last);
                return false;
            }
            boolean past = !scan.until().isEmpty() && row.key().compareTo(scan.until()) >= 0;
            if (past && partitioning == Partitioning.RANGE) return false;
            visited++;
            last = row.key();
            if (past || row.key().compareTo(scan.from()) < 0) return true;
            found.add(shown.apply(row));
            bytes += row.weight();
            return true;
        }
    }
}
