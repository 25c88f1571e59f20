package io.capstan.sql.execution;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.syntax.Window;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The sorted rows of one partition. Rows with equal sort keys are peers and form a group.
final class WindowPartition {
    private final List<@Nullable Object[]> rows;
    private final SlotList slots;
    private final Execution execution;
    private final int[] groupOfRow;
    private final int[] groupStarts;
    private final int groupCount;

    WindowPartition(
            List<@Nullable Object[]> rows,
            SlotList slots,
            Comparator<@Nullable Object[]> order,
            Execution execution) {
        this.rows = rows;
        this.slots = slots;
        this.execution = execution;
        groupOfRow = new int[rows.size()];
        groupStarts = new int[rows.size() + 1];
        int group = 0;
        for (int row = 1; row < rows.size(); row++) {
            if (order.compare(rows.get(row - 1), rows.get(row)) != 0) {
                groupStarts[++group] = row;
            }
            groupOfRow[row] = group;
        }
        groupCount = group + 1;
        groupStarts[groupCount] = rows.size();
    }

    int size() {
        return rows.size();
    }

    int groupOf(int row) {
        return groupOfRow[row];
    }

    int groupStart(long group) {
        return groupStarts[Math.clamp(group, 0, groupCount)];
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
                        Math.min((Long) requireNonNull(count.offset().evaluate(execution)), size());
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
        return unit == Window.Unit.ROWS
                ? Math.clamp(row + steps, 0, size())
                : groupStart(groupOf(row) + steps);
    }

    private int search(Ordering key, @Nullable Object limit, boolean afterEqual) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = key.compare(evaluate(key.value(), middle), limit);
            if (order < 0 || (order == 0 && afterEqual)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
