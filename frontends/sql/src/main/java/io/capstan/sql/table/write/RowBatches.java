package io.capstan.sql.table.write;

import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Splits rows into batches, each of which costs one round trip to lock.
public final class RowBatches {
    private static final int MAX_ROWS = 4000;
    private static final long MAX_HEAP_BYTES = 2 << 20;

    private final RowCursor source;
    private final TypeContext interrupts;
    private final int maxRows;
    private List<@Nullable Object[]> batch = new ArrayList<>();
    private boolean exhausted;
    private long rowCount;

    /// Reads the first batch.
    public RowBatches(RowCursor source, TypeContext interrupts) {
        this(source, interrupts, MAX_ROWS);
    }

    /// For a statement, which can stage its writes only between two batches.
    public RowBatches(RowCursor source, WriteContext context) {
        this(
                source,
                context.functions(),
                context.stagingRows() == 0 ? MAX_ROWS : Math.min(MAX_ROWS, context.stagingRows()));
    }

    private RowBatches(RowCursor source, TypeContext interrupts, int maxRows) {
        this.maxRows = maxRows;
        this.source = source;
        this.interrupts = interrupts;
        readBatch();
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
        interrupts.checkInterrupt();
        batch = new ArrayList<>();
        long bytes = 0;
        while (!exhausted && batch.size() < maxRows && bytes < MAX_HEAP_BYTES) {
            @Nullable Object[] row = source.next();
            if (row == null) {
                exhausted = true;
                return;
            }
            batch.add(row);
            rowCount++;
            for (Object value : row) bytes += Values.sizeBytes(value);
        }
    }
}
