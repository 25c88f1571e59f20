package io.capstan.sql.routine;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.type.SqlType;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Takes the rows of a FOR loop's query. Usually all are added before the body runs. Where
/// computing a row has an effect, the session hands over a cursor instead.
public final class LoopRows extends AbstractList<@Nullable Object[]> {
    /// What the statements of a loop's body may do.
    public record Traits(boolean mayLeaveEarly, boolean mayEndTransaction) {}

    private final List<@Nullable Object[]> added;
    private final Traits traits;
    private final BiConsumer<RowCursor, SqlType> loop;
    private @Nullable RowCursor later;
    private Runnable closing = () -> {};
    private @Nullable SqlException bodyError;
    private boolean hasRun;

    public LoopRows(
            List<@Nullable Object[]> storage, Traits traits, BiConsumer<RowCursor, SqlType> loop) {
        this.added = storage;
        this.traits = traits;
        this.loop = loop;
    }

    public Traits traits() {
        return traits;
    }

    /// Whether the body has seen rows, so that the query cannot start again.
    public boolean hasRun() {
        return hasRun;
    }

    /// Runs the loop inside its query's statement. An error waits for [#finish], because it does
    /// not belong to that statement.
    public void runNow(RowCursor rows, SqlType rowType) {
        hasRun = true;
        try {
            loop.accept(rows, rowType);
        } catch (SqlException error) {
            bodyError = error;
        }
    }

    /// For rows that outlast their statement.
    public void runLater(RowCursor rows, Runnable close) {
        later = rows;
        closing = close;
    }

    /// Runs the loop, unless it has run. The statement is over.
    public void finish(SqlType rowType) {
        if (bodyError != null) throw bodyError;
        if (hasRun) return;
        Iterator<@Nullable Object[]> all = added.iterator();
        try {
            loop.accept(later != null ? later : () -> all.hasNext() ? all.next() : null, rowType);
        } finally {
            closing.run();
        }
    }

    @Override
    public boolean add(@Nullable Object[] row) {
        return added.add(row);
    }

    @Override
    public @Nullable Object[] get(int index) {
        return added.get(index);
    }

    @Override
    public int size() {
        return added.size();
    }
}
