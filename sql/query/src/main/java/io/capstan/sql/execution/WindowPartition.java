package io.capstan.sql.execution;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.syntax.Window;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The sorted rows of one partition. Rows with equal sort keys are peers and form a group. It reads
/// rows only as far as somebody asks for them, and that may change the slots.
final class WindowPartition {
    private final PeerGroups groups = new PeerGroups();
    private final RowList rows;
    private final SlotList slots;
    private final MemoryBudget memory;
    private final Execution execution;

    private final RowCursor unread;
    private final Comparator<@Nullable Object[]> byPeers;
    private @Nullable Object @Nullable [] last;
    private boolean isComplete;

    WindowPartition(
            RowCursor unread,
            Comparator<@Nullable Object[]> byPeers,
            SlotList slots,
            MemoryBudget memory,
            Execution execution) {
        this.unread = unread;
        this.byPeers = byPeers;
        this.slots = slots;
        this.memory = memory;
        this.execution = execution;
        rows = new RowList(memory);
    }

    private void readRow() {
        @Nullable Object[] row = unread.next();
        isComplete = row == null;
        if (row == null) return;
        rows.add(row);
        groups.add(last == null || byPeers.compare(last, row) != 0, memory);
        last = row;
    }

    /// The nearest position from 0 to the size.
    private int clamp(long position) {
        while (rows.size() < position && !isComplete) readRow();
        return Math.clamp(position, 0, rows.size());
    }

    boolean has(long row) {
        return row >= 0 && row < clamp(row + 1);
    }

    int size() {
        return clamp(Long.MAX_VALUE);
    }

    int groupOf(int row) {
        return groups.groupOf(row);
    }

    int groupStart(long group) {
        while (groups.count() <= group && !isComplete) readRow();
        return groups.startOf(group);
    }

    void load(int row) {
        execution.step();
        slots.load(execution, rows.get(row));
    }

    @Nullable Object evaluate(Expression expression, int row) {
        load(row);
        return expression.evaluate(execution);
    }

    /// The first row of the frame of `row`, or with `end` the first row after that frame.
    int locate(WindowFrame frame, boolean end, int row) {
        return switch (end ? frame.end() : frame.start()) {
            case WindowFrame.Bound.Unbounded _ -> end ? size() : 0;
            case WindowFrame.Bound.CurrentRow _ -> move(frame.unit(), row, end ? 1 : 0);
            case WindowFrame.Bound.Count count -> {
                long offset =
                        Math.min(
                                (Long) requireNonNull(count.offset().evaluate(execution)),
                                Integer.MAX_VALUE);
                yield move(
                        frame.unit(), row, (count.preceding() ? -offset : offset) + (end ? 1 : 0));
            }
            case WindowFrame.Bound.Distance distance ->
                    search(distance.key(), limit(distance, row, end), end);
        };
    }

    /// Unlike the operators, this may overflow to infinity. And an infinite distance back from
    /// infinity reaches every number, where the operators give NaN.
    private @Nullable Object limit(WindowFrame.Bound.Distance distance, int row, boolean end) {
        if (!(evaluate(distance.key().value(), row) instanceof Double key
                && distance.offset().evaluate(execution) instanceof Double offset)) {
            return distance.limit().evaluate(execution);
        }
        boolean descending = distance.key().descending();
        double limit = distance.preceding() == descending ? key + offset : key - offset;
        if (key.isNaN() || !Double.isNaN(limit)) {
            return limit;
        }
        return end == descending ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }

    private int move(Window.Unit unit, int row, long steps) {
        return unit == Window.Unit.ROWS ? clamp(row + steps) : groupStart(groupOf(row) + steps);
    }

    private int search(Ordering key, @Nullable Object limit, boolean afterEqual) {
        int low = 0;
        int high = rows.size() - 1;
        while (has(high) && isBefore(high, key, limit, afterEqual)) low = ++high;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(middle, key, limit, afterEqual)) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private boolean isBefore(int row, Ordering key, @Nullable Object limit, boolean orEqual) {
        int order = key.compare(evaluate(key.value(), row), limit);
        return order < 0 || (order == 0 && orEqual);
    }
}
