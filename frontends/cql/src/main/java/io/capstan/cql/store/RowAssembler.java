package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;

/// Turns stored rows, which come head first, into live ones for a [RowVisitor]. It applies the
/// deletions of the head, because the head and a row may have come from different replicas.
final class RowAssembler {
    private final boolean clustered;
    private final long nowSeconds;
    private final RowVisitor visitor;
    private Bytes head = Bytes.EMPTY;
    private Bytes partitionKey = Bytes.EMPTY;
    private Cells headCells = Cells.NONE;
    private LiveRow statics = LiveRow.NONE;
    private boolean hasShownRow;
    private RowVisitor.Next next = RowVisitor.Next.ROW;
    private long newestTimestamp = Long.MIN_VALUE;

    RowAssembler(boolean clustered, long nowSeconds, RowVisitor visitor) {
        this.clustered = clustered;
        this.nowSeconds = nowSeconds;
        this.visitor = visitor;
    }

    /// The read begins within this partition.
    void resume(Bytes itsHead) {
        begin(itsHead);
        hasShownRow = true;
    }

    private void begin(Bytes itsHead) {
        head = itsHead;
        partitionKey = CellKeys.partitionKeyOf(itsHead);
        headCells = Cells.NONE;
        statics = LiveRow.NONE;
        hasShownRow = false;
        next = RowVisitor.Next.ROW;
    }

    void add(Row row) {
        if (head.isEmpty() || !row.key().startsWith(head)) {
            endPartition();
            if (isStopped()) return;
            begin(CellKeys.headOf(row.key()));
        }
        if (!wantsRows()) return;
        Cells cells = Cells.decode(row.value());
        noteTimestamps(cells);
        Bytes clustering = CellKeys.clusteringOf(row.key());
        if (clustered && clustering.isEmpty()) {
            headCells = cells;
            statics = new LiveRow(Bytes.EMPTY, cells.live(nowSeconds));
            return;
        }
        Cells live = cells.after(headCells.deletionOfRow(clustering)).live(nowSeconds);
        if (live.isEmpty()) return;
        hasShownRow = true;
        next = visitor.visit(partitionKey, statics, new LiveRow(clustering, live));
    }

    private void noteTimestamps(Cells cells) {
        long near = (nowSeconds + 2) * 1_000_000;
        for (Cell cell : cells.all())
            if (cell.timestamp() <= near)
                newestTimestamp = Math.max(newestTimestamp, cell.timestamp());
    }

    void endPartition() {
        if (!hasShownRow && wantsRows() && !statics.isEmpty())
            next = visitor.visit(partitionKey, statics, null);
        hasShownRow = true;
    }

    /// Whether the visitor wants more of the present partition.
    boolean wantsRows() {
        return next == RowVisitor.Next.ROW;
    }

    boolean isStopped() {
        return next == RowVisitor.Next.STOP;
    }

    Bytes head() {
        return head;
    }

    /// Of the cells so far, deletions included, except those that are well in the future.
    long newestTimestamp() {
        return newestTimestamp;
    }
}
