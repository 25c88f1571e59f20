package io.capstan.sql.session;

import io.capstan.core.StackRoom;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Ends a recursion of routines while the thread still has stack to spare. An overflow in the
/// middle of the store's client could leave that broken for other sessions.
final class StackGuard {
    /// With more calls inside each other, the next one fails with 54001.
    static final int MAX_DEPTH = 2000;

    /// So many calls fit into every thread's stack.
    private static final int UNCHECKED_DEPTH = 3;

    private static final int SPARE_KILOBYTES = 100;

    private int checkedDepth;

    /// Call it with the number of running calls, before another begins.
    void requireRoom(int depth) {
        if (depth < UNCHECKED_DEPTH) checkedDepth = depth;
        if (depth <= checkedDepth) return;
        if (depth >= MAX_DEPTH || !StackRoom.hasKilobytes(SPARE_KILOBYTES)) throw exceeded();
        checkedDepth = depth;
    }

    static SqlException exceeded() {
        return new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                .withHint("Let functions and triggers call each other less deeply.");
    }
}
