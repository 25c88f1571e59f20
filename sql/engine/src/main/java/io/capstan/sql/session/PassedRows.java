package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.Values;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows that a scrollable cursor has read. They spill to a temporary file of their own.
///
/// Most cursors that say neither SCROLL nor NO SCROLL never turn back, and some read whole tables.
/// So these keep their rows only while that is cheap.
final class PassedRows {
    /// A cursor without the word SCROLL can only move forward once it has passed more.
    private static final long MAX_OPTIONAL_BYTES = 2 << 20;

    private static final int ROW_OVERHEAD_BYTES = 32;

    private final StatementMemory memory;
    private final boolean required;
    private @Nullable RowList rows;
    private long bytes;

    PassedRows(SessionContext context, boolean required) {
        this.required = required;
        memory = context.memory().outlasting();
        rows = new RowList(new MemoryBudget(memory, context.memoryLimitBytes()));
    }

    boolean isComplete() {
        return rows != null;
    }

    void add(@Nullable Object[] row) {
        if (rows == null) return;
        bytes += ROW_OVERHEAD_BYTES;
        for (Object value : row) bytes += Values.sizeBytes(value);
        try {
            if (required || bytes <= MAX_OPTIONAL_BYTES) rows.add(row);
            else close();
        } catch (SqlException noRoom) {
            close();
            if (required) throw noRoom;
        }
    }

    /// The first row has the number 1.
    @Nullable Object[] row(long number) {
        return Objects.requireNonNull(rows).get(Math.toIntExact(number - 1));
    }

    void close() {
        rows = null;
        memory.close();
    }
}
