package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import java.util.List;
import java.util.stream.Collectors;

/// Passes its input's rows, but reads them ahead and tells index scans which keys they will be
/// asked for. So a join or a correlated subquery needs one round trip for a batch of rows, not for
/// each.
public record Prefetch(Operator input, SlotList slots, List<BatchedScan> scans, int memorySlot)
        implements Operator {
    /// Enough for several requests, which the shards' reader threads serve at once. Wide rows make
    /// smaller batches.
    private static final int MAX_ROWS = 2_048;

    private static final long MAX_BYTES = 1 << 20;
    private static final int GROWTH = 4;

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var batch =
                new ReadAheadBatches(input.open(execution, demand), slots, memorySlot, execution);
        return new Cursor() {
            // A query that stops early may need only the matches of the first row.
            private int wantedRows = demand == ALL_ROWS ? ReadAheadBatches.MAX_ROWS : 1;
            private int position;
            private long remainingDemand = demand;

            @Override
            public boolean next() {
                if (position == batch.size()) {
                    long maxBytes = Math.min(MAX_BYTES, execution.memory().freeBytes() / 16);
                    // One row beyond the demand would make the input fetch a much larger page.
                    int rows =
                            remainingDemand > 0
                                    ? (int) Math.min(wantedRows, remainingDemand)
                                    : wantedRows;
                    if (!batch.read(rows, maxBytes)) return false;
                    remainingDemand -= batch.size();
                    wantedRows = Math.min(MAX_ROWS, GROWTH * wantedRows);
                    position = 0;
                    for (BatchedScan scan : scans) scan.announce(batch, execution);
                }
                batch.load(position++);
                return true;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return input.describe()
                .with(
                        "Prefetch",
                        scans.stream()
                                .map(scan -> scan.ranges().index().name())
                                .collect(Collectors.joining(", ")));
    }
}
