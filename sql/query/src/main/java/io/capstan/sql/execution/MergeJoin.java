package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Joins two inputs that are both in ascending order of their keys, and keeps the order of `left`.
/// It holds only the right rows of one key, which spill if they are many.
///
/// @param match its probe keys are those of `left`, and its build keys those of `right`
public record MergeJoin(
        Operator left,
        Operator right,
        SlotList rightSlots,
        HashMatch match,
        JoinType type,
        int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor pushed = Pushdown.cursorOf(this, execution, demand);
        if (pushed != null) return pushed;
        int inputDemand = Filter.withSpareRows(demand);
        Cursor leftRows = left.open(execution, inputDemand);
        var groups = new RightGroups(this, inputDemand, execution);
        return type.join(groups.usefulOf(leftRows), groups::matches, rightSlots, execution);
    }

    @Override
    public boolean isReplayable() {
        return left.isReplayable() && right.isReplayable() && match.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        return match.describe(
                "Merge Cond", ExplainDescription.of(type.title("Merge"), left, right));
    }

    /// Follows the left keys through the right input. For the left keys `1 3 3 4` and the right
    /// keys `2 3 3 5`, it skips `2`, holds `3 3` for both left rows, and waits at `5`.
    static final class RightGroups {
        private final MergeJoin plan;
        private final int demand;
        private final Execution execution;
        private @Nullable Cursor input;
        private List<@Nullable Object[]> group = List.of();
        private @Nullable Object @Nullable [] groupKey;

        /// The first row after the group, with its keys appended; null after the last.
        private @Nullable Object @Nullable [] ahead;

        /// Whether no further left row can have a match.
        private boolean isExhausted;

        /// Null unless left rows have passed it by.
        private JoinPartner.@Nullable Rest rest;

        RightGroups(MergeJoin plan, int demand, Execution execution) {
            this.plan = plan;
            this.demand = demand;
            this.execution = execution;
        }

        Cursor usefulOf(Cursor leftRows) {
            return plan.type.returnsRow(false) ? leftRows : () -> !isExhausted && leftRows.next();
        }

        /// The shards have joined the next left rows.
        void continueWith(JoinPartner.@Nullable Rest later) {
            rest = later;
        }

        boolean hasRead() {
            return input != null;
        }

        Cursor matches() {
            @Nullable Object[] key = Expressions.evaluate(plan.match.probeKeys(), execution);
            for (Object value : key) {
                if (value == null) return Cursor.EMPTY;
            }
            if (groupKey == null || compare(key, groupKey, 0) != 0) readGroup(key);
            if (group.isEmpty()) return Cursor.EMPTY;
            Cursor rows = Cursor.over(RowCursor.of(group), plan.rightSlots, execution);
            return () -> Filter.nextMatch(rows, plan.match.residual(), execution);
        }

        private void readGroup(@Nullable Object[] key) {
            if (rest != null && isBeyondGroup(key, rest)) {
                // The shards will probably take over again.
                Operator scan = rest.from(key[rest.key()]);
                input =
                        plan.right.counted(
                                scan.newCursor(execution, Filter.withSpareRows(0)), execution);
                ahead = read(input);
                rest = null;
            } else if (input == null) {
                input = plan.right.open(execution, demand);
                ahead = read(input);
            } else if (ahead != null) {
                // The input expects to find its last row in the slots.
                plan.rightSlots.load(execution, ahead);
            }
            groupKey = key;
            group = List.of();
            int keyOffset = plan.rightSlots.size();
            for (; ahead != null; ahead = read(input)) {
                int order = compare(key, ahead, keyOffset);
                if (order < 0) break;
                if (order > 0) continue;
                if (group.isEmpty()) group = new RowList(execution.renewMemory(plan.memorySlot));
                group.add(ahead);
            }
            isExhausted = ahead == null && group.isEmpty();
        }

        /// Otherwise the rest would begin with rows that it has read.
        private boolean isBeyondGroup(@Nullable Object[] key, JoinPartner.Rest later) {
            return groupKey == null
                    || Values.compare(
                                    later.type(),
                                    Objects.requireNonNull(key[later.key()]),
                                    Objects.requireNonNull(groupKey[later.key()]))
                            > 0;
        }

        private @Nullable Object @Nullable [] read(Cursor rows) {
            return rows.next() ? plan.rightSlots.save(execution, plan.match.buildKeys()) : null;
        }

        /// Nulls sort last.
        private int compare(@Nullable Object[] key, @Nullable Object[] other, int offset) {
            for (int i = 0; i < key.length; i++) {
                Object value = other[offset + i];
                if (value == null) return -1;
                SqlType type = plan.match.probeKeys().get(i).type();
                int order = Values.compare(type, Objects.requireNonNull(key[i]), value);
                if (order != 0) return order;
            }
            return 0;
        }
    }
}
