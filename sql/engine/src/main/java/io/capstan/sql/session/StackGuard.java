package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Ends a recursion of routines while the thread still has stack to spare. An overflow in the
/// middle of the store's client could leave that broken for other sessions.
final class StackGuard {
    /// With more calls inside each other, the next one fails with 54001.
    static final int MAX_DEPTH = 2000;

    /// So many calls fit into every thread's stack.
    private static final int UNCHECKED_DEPTH = 3;

    /// The frames of [#probe] that must fit: 100 kB or more.
    private static final int SPARE_FRAMES = 1000;

    private int checkedDepth;

    /// Call it with the number of running calls, before another begins.
    void requireRoom(int depth) {
        if (depth < UNCHECKED_DEPTH) checkedDepth = depth;
        if (depth <= checkedDepth) return;
        try {
            if (depth >= MAX_DEPTH || probe(SPARE_FRAMES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10) == 0)
                throw exceeded();
        } catch (StackOverflowError _) {
            throw exceeded();
        }
        checkedDepth = depth;
    }

    static SqlException exceeded() {
        return new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                .withHint("Let functions and triggers call each other less deeply.");
    }

    /// The arguments are needed after the call, so a compiled frame is large too.
    private static long probe(
            int frames,
            long a,
            long b,
            long c,
            long d,
            long e,
            long f,
            long g,
            long h,
            long i,
            long j) {
        if (frames == 0) return a;
        long inner = probe(frames - 1, b, c, d, e, f, g, h, i, j, a);
        return ((((inner * a + b) * c + d) * e + f) * g + h) * i + j | 1;
    }
}
