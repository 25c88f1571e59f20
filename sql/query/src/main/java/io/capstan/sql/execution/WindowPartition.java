package io.capstan.sql.execution;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.syntax.Window;
import org.jspecify.annotations.Nullable;

/// The sorted rows of one partition. Rows with equal sort keys are peers and form a group.
final class WindowPartition {
    private final PeerGroups groups = new PeerGroups();
    private final RowList rows;
    private final SlotList slots;
    private final MemoryBudget memory;
    private final Execution execution;

    WindowPartition(SlotList slots, MemoryBudget memory, Execution execution) {
        this.slots = slots;
        this.memory = memory;
        this.execution = execution;
        rows = new RowList(memory);
    }

    void add(@Nullable Object[] row, boolean beginsGroup) {
        rows.add(row);
        groups.add(beginsGroup, memory);
    }

    int size() {
        return rows.size();
    }

    int groupOf(int row) {
        return groups.groupOf(row);
    }

    int groupStart(long group) {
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
