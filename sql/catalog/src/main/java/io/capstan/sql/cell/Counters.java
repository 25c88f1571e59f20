package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The value of a counter: what was last assigned to it, plus what its totals have gained since.
///
/// An assignment lists the totals that it has read. If a counter has one total of 10, `SET n = 0`
/// stores 0 and "10 of that total". A second such assignment changes nothing, and a concurrent
/// increment, which raises the total to 11, gives 1.
final class Counters {
    private Counters() {}

    static Bytes assignment(Bytes field, List<Cell> totals) {
        return totals.isEmpty() ? field : field.concat(Cells.of(totals).encode());
    }

    /// Concurrent increments can pass the end of the type. An error would make the row unreadable.
    static long sum(SqlType type, @Nullable ColumnValue assigned, List<Cell> totals) {
        long sum = 0;
        Cells replaced = Cells.NONE;
        if (assigned != null) {
            var in = new WireReader(Objects.requireNonNull(assigned.content()));
            if (ValueEncoding.read(in, type) instanceof Long first) sum = first;
            if (in.remaining() > 0) replaced = Cells.decode(in.raw(in.remaining()));
        }
        for (Cell total : totals)
            sum += gain(replaced.find(total.column(), total.element()), total);
        if (type.equals(SqlType.INT2)) return Math.clamp(sum, Short.MIN_VALUE, Short.MAX_VALUE);
        return type.equals(SqlType.INT4)
                ? Math.clamp(sum, Integer.MIN_VALUE, Integer.MAX_VALUE)
                : sum;
    }

    /// A replica may have the assignment before the increments that it has read.
    private static long gain(@Nullable Cell replaced, Cell total) {
        if (replaced == null) return total.value().longAt(0);
        return total.timestamp() > replaced.timestamp()
                ? total.value().longAt(0) - replaced.value().longAt(0)
                : 0;
    }
}
