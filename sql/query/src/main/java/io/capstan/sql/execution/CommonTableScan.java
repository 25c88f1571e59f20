package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowList;
import org.jspecify.annotations.Nullable;

/// Reads a query of WITH. All its scans share one cache, so the query runs once, and only as far as
/// some scan reads.
public record CommonTableScan(String name, Subplan query, StateCache cache, SlotList slots)
        implements Operator {
    private record SharedRows(RowList known, RowCursor remaining) {
        @Nullable Object @Nullable [] get(int index) {
            if (index < known.size()) {
                return known.get(index);
            }
            @Nullable Object[] row = remaining.next();
            if (row != null) {
                known.add(row);
            }
            return row;
        }
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        SharedRows shared =
                cache.get(
                        execution,
                        SharedRows.class,
                        memory ->
                                new SharedRows(new RowList(memory), query.open(execution, demand)));
        RowCursor rows =
                new RowCursor() {
                    private int position;

                    @Override
                    public @Nullable Object @Nullable [] next() {
                        return shared.get(position++);
                    }
                };
        return Cursor.over(rows, slots, execution);
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("CTE Scan on " + name, query.root());
    }
}
