package io.capstan.backup.row;

import io.capstan.core.Invariant;
import org.jspecify.annotations.Nullable;

/// The full outer join of two cursors by key. Both have passed a key when it is returned, so a
/// caller may write that key to the table that one of them reads.
final class RowJoin {
    /// The rows of one key; at least one is present.
    record Pair(@Nullable SavedRow left, @Nullable SavedRow right) {}

    private final RowCursor leftRows;
    private final RowCursor rightRows;
    private @Nullable SavedRow left;
    private @Nullable SavedRow right;

    RowJoin(RowCursor leftRows, RowCursor rightRows) {
        this.leftRows = leftRows;
        this.rightRows = rightRows;
        left = leftRows.next();
        right = rightRows.next();
    }

    @Nullable Pair next() {
        if (left == null && right == null) return null;
        int order = order();
        Pair pair = new Pair(order <= 0 ? left : null, order >= 0 ? right : null);
        if (pair.left() != null) left = after(pair.left(), leftRows);
        if (pair.right() != null) right = after(pair.right(), rightRows);
        return pair;
    }

    private int order() {
        if (left == null) return 1;
        return right == null ? -1 : left.routingKey().compareTo(right.routingKey());
    }

    private static @Nullable SavedRow after(SavedRow previous, RowCursor rows) {
        SavedRow row = rows.next();
        Invariant.check(
                row == null || row.routingKey().compareTo(previous.routingKey()) > 0,
                "rows are out of order after %s",
                previous.routingKey());
        return row;
    }
}
