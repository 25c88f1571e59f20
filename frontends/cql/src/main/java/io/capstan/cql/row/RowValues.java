package io.capstan.cql.row;

import io.capstan.core.Bytes;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.LiveRow;
import io.capstan.cql.store.RowQuery;
import io.capstan.cql.term.Scope;
import io.capstan.cql.type.Scalar;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of the store, read by columns. Without a `row` it has only its partition's key and static
/// columns.
public final class RowValues implements Scope.Source {
    private final Table table;
    private final Bytes partitionKey;
    private final LiveRow statics;
    private final @Nullable LiveRow row;
    private final long nowSeconds;
    private @Nullable List<Bytes> clustering;

    public RowValues(
            Table table,
            Bytes partitionKey,
            LiveRow statics,
            @Nullable LiveRow row,
            long nowSeconds) {
        this.table = table;
        this.partitionKey = partitionKey;
        this.statics = statics;
        this.row = row;
        this.nowSeconds = nowSeconds;
    }

    public RowQuery.Position position() {
        return new RowQuery.Position(partitionKey, row == null ? null : row.clustering());
    }

    /// Whether an `INSERT` keeps the row alive.
    public boolean hasMarker() {
        return row != null && row.cell(Cell.ROW) != null;
    }

    /// The live cells of a column that is not part of the key.
    public List<Cell> cells(Column column) {
        return holder(column).elements(column.id());
    }

    @Override
    public @Nullable Bytes value(Column column) {
        if (column.isPartitionKey())
            return Keys.partitionValue(table, partitionKey, column.position());
        if (column.type() == Scalar.COUNTER) {
            var total = holder(column).counter(column.id());
            return total.isPresent() ? Bytes.ofLong(total.getAsLong()) : null;
        }
        if (column.type().isMultiCell()) {
            List<Cell> cells = cells(column);
            return cells.isEmpty() ? null : ElementCells.join(column.type(), cells);
        }
        // An INSERT also gives a clustering column a cell if the key loses its scale.
        Cell cell = holder(column).cell(column.id());
        if (cell != null) return cell.value();
        if (!column.isClustering() || row == null) return null;
        if (clustering == null) clustering = Keys.clusteringValues(table, row.clustering());
        return clustering.get(column.position());
    }

    @Override
    public List<Scope.CellTimes> times(Column column) {
        return cells(column).stream()
                .map(cell ->
                        new Scope.CellTimes(
                                cell.element(),
                                cell.timestamp(),
                                cell.expires() ? (int) (cell.expirySeconds() - nowSeconds) : null))
                .toList();
    }

    /// Without the cells of dropped columns, which keep no row alive.
    public static LiveRow current(Table table, LiveRow stored) {
        if (table.dropped().isEmpty()) return stored;
        List<Cell> kept =
                stored.cells().all().stream()
                        .filter(cell ->
                                cell.column() == Cell.ROW
                                        || table.columns().stream()
                                                .anyMatch(column -> column.id() == cell.column()))
                        .toList();
        return new LiveRow(stored.clustering(), Cells.of(kept));
    }

    private LiveRow holder(Column column) {
        return column.isStatic() ? statics : row == null ? LiveRow.NONE : row;
    }
}
