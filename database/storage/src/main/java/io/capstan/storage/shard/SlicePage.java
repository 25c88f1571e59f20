package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;

/// One page of a [Query.Slice]: the head row, then the rows in the order asked for.
final class SlicePage {
    private final Query.Slice slice;
    private final List<VersionedRow> found = new ArrayList<>();
    private CellRows.RangeDeletions deletions = CellRows.RangeDeletions.NONE;
    private int count;
    private long bytes;
    private Bytes continuation = Bytes.EMPTY;

    private SlicePage(Query.Slice slice) {
        this.slice = slice;
    }

    static FetchResult.Rows read(Query.Slice slice, MergedRows rows) {
        SlicePage page = new SlicePage(slice);
        rows.row(slice.head()).ifPresent(page::takeHead);
        rows.scan(slice.keys(), slice.descending(), page::take);
        return new FetchResult.Rows(page.found, page.continuation);
    }

    private void takeHead(VersionedRow head) {
        found.add(head);
        deletions = CellRows.RangeDeletions.of(head);
    }

    private boolean take(VersionedRow row) {
        if (count >= Math.clamp(slice.limit(), 1, Query.MAX_ROWS) || bytes >= Query.MAX_BYTES) {
            continuation = found.getLast().key();
            return false;
        }
        found.add(deletions.applyTo(row));
        count++;
        bytes += row.weight();
        return true;
    }
}
