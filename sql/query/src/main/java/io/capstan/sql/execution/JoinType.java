package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import java.util.function.Supplier;

/// What a join returns for each left row.
public enum JoinType {
    /// The row once for each match.
    INNER(""),
    /// The same, or the row with nulls if it has no match.
    LEFT(" Left"),
    /// The row once if it has a match.
    SEMI(" Semi"),
    /// The row if it has no match.
    ANTI(" Anti");

    private final String word;

    JoinType(String word) {
        this.word = word;
    }

    /// Such as `Hash Semi Join`.
    String title(String method) {
        return method + word + " Join";
    }

    /// Whether it returns a left row for which it has found a first match, or none.
    boolean returnsRow(boolean matched) {
        return this == LEFT || matched == (this != ANTI);
    }

    public boolean needsAllMatches() {
        return this == INNER || this == LEFT;
    }

    /// Advances `left`, and opens its matches, for every row that the join returns.
    Cursor join(Cursor left, Supplier<Cursor> matches, SlotList rightSlots, Execution execution) {
        return new Cursor() {
            private Cursor further = Cursor.EMPTY;

            @Override
            public boolean next() {
                if (further.next()) return true;
                while (left.next()) {
                    Cursor found = matches.get();
                    boolean matched = found.next();
                    if (!returnsRow(matched)) continue;
                    further = matched && needsAllMatches() ? found : Cursor.EMPTY;
                    if (!matched) rightSlots.setNull(execution);
                    return true;
                }
                return false;
            }
        };
    }
}
