package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.ScanPages;
import io.capstan.sql.relation.TokenQuery;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the rows that inverted indexes point to, in the order of the primary key. It scans the
/// whole table instead if the operands turn out to select too many.
///
/// @param conditions what the probe stands for; each row is checked against them
public record InvertedScan(TableColumns table, IndexProbe probe, List<Expression> conditions)
        implements Operator, Pushdown.TableSource {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return Objects.requireNonNull(Pushdown.cursorOf(this, execution, demand));
    }

    /// Not the primary one, because the shards usually run nothing on these rows.
    @Override
    public Index index() {
        return new Index("", List.of(), false, false, false);
    }

    @Override
    public Supplier<@Nullable ScanPages> ranges(Execution execution, int demand) {
        TokenQuery query = probe.query(execution);
        RowCursor rows =
                query.equals(TokenQuery.EVERY_ROW)
                        ? null
                        : table.reader(execution)
                                .search(query, table.used(), execution.functions()::checkInterrupt);
        if (rows == null) return RangesOfTable.whole(table).ranges(execution, demand);
        var pages = new ArrayDeque<ScanPages.Page>(List.of(new ScanPages.Rows(rows)));
        return new ArrayDeque<ScanPages>(List.of(_ -> pages.poll()))::poll;
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Bitmap Heap Scan on " + table.label(), probe)
                .reading(List.of(table))
                .withConditions("Recheck Cond", conditions);
    }
}
