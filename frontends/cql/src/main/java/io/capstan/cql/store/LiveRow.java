package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The values of a row that are neither deleted nor expired, its marker included.
public record LiveRow(Bytes clustering, Cells cells) {
    public static final LiveRow NONE = new LiveRow(Bytes.EMPTY, Cells.NONE);

    private static final long CELL_BYTES = 24;

    public boolean isEmpty() {
        return cells.isEmpty();
    }

    /// About its size in memory.
    public long bytes() {
        long bytes = clustering.length();
        for (Cell cell : cells.all())
            bytes += CELL_BYTES + cell.element().length() + cell.value().length();
        return bytes;
    }

    /// The cell of a column that is not a collection; null if it has no value.
    public @Nullable Cell cell(int column) {
        return cells.find(column, Bytes.EMPTY);
    }

    /// The cells of a collection, in the unsigned order of their elements.
    public List<Cell> elements(int column) {
        return cells.all().stream().filter(cell -> cell.column() == column).toList();
    }

    /// The sum of the totals of a counter's coordinators; empty if it has no value.
    public OptionalLong counter(int column) {
        return elements(column).stream()
                .mapToLong(cell -> cell.value().longAt(0))
                .reduce(Long::sum);
    }
}
