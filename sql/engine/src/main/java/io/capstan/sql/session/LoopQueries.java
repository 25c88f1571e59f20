package io.capstan.sql.session;

import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.LoopRows;
import io.capstan.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs the queries of FOR loops that lock rows or call functions with effects. They get no further
/// ahead of the loop's body than in PostgreSQL.
record LoopQueries(SessionContext context, HeldInserts held) {
    /// PostgreSQL's batches, where the routine cannot commit. Elsewhere it takes single rows.
    private static final int FIRST_BATCH_ROWS = 10;

    private static final int BATCH_ROWS = 50;

    /// False, having done nothing, if all rows are to be computed first.
    boolean run(RowPlan query, Frame frame, LoopRows loop) {
        if (frame.isReadOnly()) return false;
        boolean mayCommit = loop.traits().mayEndTransaction() && !context.routines().isAtomic();
        if (!mayCommit && query.canLockAsFetched()) lockAsFetched(query, frame, loop);
        else if (!mayCommit
                && loop.traits().mayLeaveEarly()
                && query.onlyReads()
                && query.callsHaveEffects()) runAroundBody(query, frame, loop);
        else return finishAsFetched(query, frame, loop);
        return true;
    }

    private boolean finishAsFetched(RowPlan query, Frame frame, LoopRows loop) {
        RowPlan.Unfinished early = query.runWithoutLateOutputs(frame.values()).orElse(null);
        if (early == null) return false;
        for (@Nullable Object[] row = early.rows().next(); row != null; row = early.rows().next())
            loop.add(row);
        var rows = new LateRows(loop, early.finisher());
        loop.runLater(
                rows,
                context.routines().beforeTransactionEnds(() -> rows.finish(Integer.MAX_VALUE)));
        return true;
    }

    /// The list has the unfinished rows, followed by those that are finished so far.
    private final class LateRows implements RowCursor {
        private final LoopRows list;
        private final UnaryOperator<@Nullable Object[]> finisher;
        private final int count;
        private int given;

        LateRows(LoopRows list, UnaryOperator<@Nullable Object[]> finisher) {
            this.list = list;
            this.finisher = finisher;
            count = list.size();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (given == count) return null;
            if (count + given == list.size())
                finish(batch(given == 0 ? FIRST_BATCH_ROWS : BATCH_ROWS));
            return list.get(count + given++);
        }

        void finish(int rows) {
            for (int left = Math.min(rows, 2 * count - list.size()); left > 0; left--)
                list.add(finisher.apply(list.get(list.size() - count)));
        }
    }

    /// A loop that takes all rows saves round trips by locking them at once.
    private void lockAsFetched(RowPlan query, Frame frame, LoopRows loop) {
        StatementResult result =
                loop.traits().mayLeaveEarly()
                        ? query.runAsCursor(frame.values(), batch(FIRST_BATCH_ROWS))
                        : query.run(frame.values());
        context.state().cursors().detachRunning(context.memoryLimitBytes());
        loop.runLater(new Batches(result), result::close);
    }

    /// For the query, the body is like a VOLATILE function that it calls.
    private void runAroundBody(RowPlan query, Frame frame, LoopRows loop) {
        StatementResult result = query.runBesideWrites(frame.values().clone());
        context.state().cursors().setRunning(null);
        SqlType rowType = NestedStatements.rowType(query.columns().orElseThrow());
        try {
            loop.runNow(new Batches(result), rowType);
            held.write();
        } finally {
            result.close();
        }
    }

    private int batch(int rows) {
        return context.routines().isAtomic() ? rows : 1;
    }

    private final class Batches implements RowCursor {
        private final StatementResult result;
        private final Deque<@Nullable Object[]> fetched = new ArrayDeque<>();
        private int size = batch(FIRST_BATCH_ROWS);

        Batches(StatementResult result) {
            this.result = result;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (fetched.isEmpty()) fetch();
            return fetched.poll();
        }

        private void fetch() {
            if (result.isComputing()) held.write();
            result.lockedRows().expect(size);
            while (fetched.size() < size) {
                @Nullable Object[] row = result.next();
                if (row == null) break;
                fetched.add(row);
            }
            size = batch(BATCH_ROWS);
        }
    }
}
