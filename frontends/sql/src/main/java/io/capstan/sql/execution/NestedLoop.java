package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import org.jspecify.annotations.Nullable;

/// Runs `right` for each row of `left`, whose order it keeps. The join conditions are part of
/// `right`; with a [HashLookup] there, this is a hash join.
///
/// @param nullExtended in a left join, the slots that are null for a left row without a match
public record NestedLoop(Operator left, Operator right, @Nullable SlotList nullExtended)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor outer = left.open(execution, Filter.withSpareRows(demand));
        return new Cursor() {
            private Cursor inner = Cursor.EMPTY;

            @Override
            public boolean next() {
                return inner.next() || nextOuterRow();
            }

            private boolean nextOuterRow() {
                while (outer.next()) {
                    inner = right.open(execution, demand);
                    if (inner.next()) {
                        return true;
                    }
                    if (nullExtended != null) {
                        inner = Cursor.EMPTY;
                        nullExtended.setNull(execution);
                        return true;
                    }
                }
                return false;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        if (right instanceof HashLookup lookup && !lookup.match().buildKeys().isEmpty()) {
            return ExplainDescription.of(
                    nullExtended == null ? "Hash Join" : "Hash Left Join", left, right);
        }
        return ExplainDescription.of(
                nullExtended == null ? "Nested Loop" : "Nested Loop Left Join", left, right);
    }
}
