package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.RowWeight;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The writes of cells that this coordinator has logged, and that a read of its rows may miss.
/// Cells travel without the rest of their rows, so several writes to a row add up here.
final class UnappliedCells {
    private record Write(VersionedRow row, RowWeight weight, long index) {}

    private final Map<Bytes, ArrayDeque<Write>> byKey = new LinkedHashMap<>();

    List<VersionedRow> add(List<VersionedRow> rows, long index) {
        for (VersionedRow row : rows)
            byKey.computeIfAbsent(row.key(), _ -> new ArrayDeque<>())
                    .add(new Write(row, RowWeight.of(row), index));
        return rows;
    }

    RowWeight weightOf(Bytes key) {
        ArrayDeque<Write> writes = byKey.get(key);
        return writes == null
                ? RowWeight.NONE
                : writes.stream().map(Write::weight).reduce(RowWeight.NONE, RowWeight::plus);
    }

    @Nullable VersionedRow mergedWith(Bytes key, @Nullable VersionedRow stored) {
        ArrayDeque<Write> writes = byKey.get(key);
        if (writes == null) return stored;
        return CellRows.merge(
                Stream.concat(Stream.ofNullable(stored), writes.stream().map(Write::row)).toList());
    }

    /// Every open and later read sees the entries up to this index.
    void forgetUntil(long index) {
        for (ArrayDeque<Write> writes : byKey.values())
            while (!writes.isEmpty() && writes.getFirst().index <= index) writes.removeFirst();
        byKey.values().removeIf(ArrayDeque::isEmpty);
    }
}
