package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.cell.Amounts;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.ValueEncoding;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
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

    static Bytes difference(TableColumn column, @Nullable Object from, Object to) {
        if (to instanceof Long integer)
            return Bytes.ofLong(integer - (from == null ? 0 : (Long) from));
        if (Numerics.subtract((Number) to, from == null ? BigDecimal.ZERO : (Number) from)
                instanceof BigDecimal amount) return Amounts.of(amount);
        throw SqlErrors.of(
                        SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                        "counter \"%s\" cannot count to or from NaN or infinity",
                        column.name())
                .withHint("Assign a constant, in a table with updates = 'assigned'.");
    }

    /// A replica can have a decrement before the increment that has allowed it. It shows the
    /// `bound` meanwhile.
    static @Nullable Object sum(
            SqlType type,
            @Nullable ColumnValue assigned,
            List<Cell> totals,
            @Nullable CounterBound bound) {
        Object exact = exactSum(type, assigned, totals);
        if (!(exact instanceof BigDecimal sum)) return exact;
        return within(type, bound == null ? sum : sum.max(bound.amountOf(bound.least())));
    }

    /// A decimal, unless it is NULL or not finite.
    static @Nullable Object exactSum(
            SqlType type, @Nullable ColumnValue assigned, List<Cell> totals) {
        if (assigned == null && totals.isEmpty()) return null;
        BigDecimal sum = BigDecimal.ZERO;
        Cells replaced = Cells.NONE;
        if (assigned != null) {
            var in = new WireReader(Objects.requireNonNull(assigned.content()));
            Object first = ValueEncoding.read(in, type);
            if (first instanceof Double || (first == null && totals.isEmpty())) return first;
            if (first != null)
                sum =
                        first instanceof Long integer
                                ? BigDecimal.valueOf(integer)
                                : (BigDecimal) first;
            if (in.remaining() > 0) replaced = Cells.decode(in.raw(in.remaining()));
        }
        for (Cell total : totals)
            sum = sum.add(gain(replaced.find(total.column(), total.element()), total));
        return sum;
    }

    /// Then it shows the end of its type, and a difference from that would not show. A bigint wraps
    /// around instead.
    static boolean hasOverflowed(TableColumn column, Cells row) {
        SqlType type = column.type();
        if (type.equals(SqlType.INT8)
                || !(exactSum(
                                type,
                                ColumnValues.of(row, column.number()).winner(),
                                RowCells.elements(row, column))
                        instanceof BigDecimal sum)) return false;
        Object shown = within(type, sum);
        return sum.compareTo(
                        shown instanceof Long integer
                                ? BigDecimal.valueOf(integer)
                                : (BigDecimal) shown)
                != 0;
    }

    /// Concurrent increments can pass the end of the type. An error would make the row unreadable.
    private static Object within(SqlType type, BigDecimal sum) {
        if (type.kind() == TypeKind.NUMERIC) return Values.clamp(type, sum);
        long integer = sum.longValue();
        if (type.equals(SqlType.INT2))
            return (long) Math.clamp(integer, Short.MIN_VALUE, Short.MAX_VALUE);
        return type.equals(SqlType.INT4)
                ? Math.clamp(integer, Integer.MIN_VALUE, Integer.MAX_VALUE)
                : integer;
    }

    /// A replica may have the assignment before the increments that it has read.
    private static BigDecimal gain(@Nullable Cell replaced, Cell total) {
        if (replaced == null) return Amounts.read(total.value());
        return total.timestamp() > replaced.timestamp()
                ? Amounts.read(total.value()).subtract(Amounts.read(replaced.value()))
                : BigDecimal.ZERO;
    }
}
