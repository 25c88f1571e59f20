package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import java.util.function.UnaryOperator;

/// Applies to rows of cells the range deletions of their partitions' heads. It keeps the last head,
/// so it serves one read only.
final class HeadDeletions implements UnaryOperator<VersionedRow> {
    private final MergedRows rows;
    private Bytes head = Bytes.EMPTY;
    private CellRows.RangeDeletions deletions = CellRows.RangeDeletions.NONE;

    HeadDeletions(MergedRows rows) {
        this.rows = rows;
    }

    @Override
    public VersionedRow apply(VersionedRow row) {
        if (CellKeys.isHead(row.key())) return row;
        if (head.isEmpty() || !row.key().startsWith(head)) {
            head = CellKeys.headOf(row.key());
            deletions =
                    rows.row(head)
                            .map(CellRows.RangeDeletions::of)
                            .orElse(CellRows.RangeDeletions.NONE);
        }
        return deletions.applyTo(row);
    }
}
