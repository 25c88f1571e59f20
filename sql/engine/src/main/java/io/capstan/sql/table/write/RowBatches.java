package io.capstan.sql.table.write;

import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Splits rows into batches, each of which costs one round trip to lock.
public final class RowBatches {
    private static final int MAX_ROWS = 4000;
    public static final long MAX_HEAP_BYTES = 2 << 20;

    private final RowCursor source;
    private final TypeContext interrupts;
    private final int maxRows;
    private List<@Nullable Object[]> batch = List.<@Nullable Object[]>of();
    private boolean exhausted;
    private long rowCount;

    /// Reads the first batch.
    public RowBatches(RowCursor source, TypeContext interrupts) {
        this(source, interrupts, MAX_ROWS);
        readBatch();
    }

    /// For a statement, which can stage its writes only between two batches.
    public RowBatches(RowCursor source, WriteContext context) {
        this(source, context.functions(), maxRows(context));
        readBatch();
    }

    private static int maxRows(WriteContext context) {
        return context.stagingRows() == 0 ? MAX_ROWS : Math.min(MAX_ROWS, context.stagingRows());
    }

    /// Batches of one row.
    public static RowBatches single(RowCursor source, WriteContext context) {
        var batches = new RowBatches(source, context.functions(), 1);
        batches.readBatch();
        return batches;
    }

    /// Reads each row only after the action has applied the one before to `changes`, which still
    /// writes them in batches while no routine looks.
    public static void rowByRow(
            RowCursor source,
            WriteContext context,
            RowChanges changes,
            Consumer<List<@Nullable Object[]>> action) {
        var batches = new RowBatches(source, context.functions(), maxRows(context));
        while (!batches.exhausted) {
            changes.inSeries(() ->
                    batches.read((@Nullable Object[] row) ->
                            action.accept(List.<@Nullable Object[]>of(row))));
            changes.endBatch();
        }
    }

    private RowBatches(RowCursor source, TypeContext interrupts, int maxRows) {
        this.maxRows = maxRows;
        this.source = source;
        this.interrupts = interrupts;
    }

    /// Before [#forEach]: whether the rows fill a batch.
    public boolean isLarge() {
        return !exhausted;
    }

    public void forEach(Consumer<List<@Nullable Object[]>> action) {
        while (!batch.isEmpty()) {
            action.accept(batch);
            readBatch();
        }
    }

    /// How many rows have been read.
    public long rowCount() {
        return rowCount;
    }

    private void readBatch() {
        batch = new ArrayList<>(exhausted ? 0 : 1);
        read(batch::add);
    }

    private void read(Consumer<@Nullable Object[]> taker) {
        interrupts.checkInterrupt();
        long bytes = 0;
        for (int rows = 0; !exhausted && rows < maxRows && bytes < MAX_HEAP_BYTES; rows++) {
            @Nullable Object[] row = source.next();
            if (row == null) {
                exhausted = true;
                return;
            }
            taker.accept(row);
            rowCount++;
            bytes += heapBytes(row);
        }
    }

    /// Values in chunks count too, because a trigger or an index may read them.
    public static long heapBytes(@Nullable Object[] row) {
        long bytes = 0;
        for (Object value : row)
            bytes += value instanceof LargeValue large ? large.length() : Values.sizeBytes(value);
        return bytes;
    }
}
