package io.capstan.sql.spill;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.RowCursor;
import org.jspecify.annotations.Nullable;

/// Rows in a temporary file of their own, which outlasts their statement. All are added before the
/// first is read.
public final class RowQueue implements RowCursor {
    private final StatementMemory memory;
    private final RowFile file;
    private RowFile.@Nullable Reader reader;
    private long unread;

    /// The statement must be able to spill.
    public RowQueue(StatementMemory statement) {
        memory = statement.outlasting();
        file = new RowFile(new MemoryBudget(memory, Long.MAX_VALUE));
    }

    public void add(@Nullable Object[] row) {
        var _ = file.add(row);
        unread++;
    }

    public boolean isEmpty() {
        return unread == 0;
    }

    /// The last row removes the file.
    @Override
    public @Nullable Object @Nullable [] next() {
        if (unread == 0) return null;
        if (reader == null) {
            file.flush();
            reader = file.readFrom(0);
        }
        @Nullable Object[] row = reader.next();
        if (--unread == 0) close();
        return row;
    }

    public void close() {
        unread = 0;
        memory.close();
    }
}
