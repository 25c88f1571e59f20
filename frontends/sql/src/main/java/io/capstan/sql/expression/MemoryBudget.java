package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// Counts the estimated size of the rows that a statement, or one of its operators, holds. Nothing
/// spills to disk: at its own limit or that of its node, the statement fails with 53200.
public final class MemoryBudget {
    /// The array of a row and its entry in a list.
    private static final int ROW_OVERHEAD_BYTES = 24;

    /// The key and the entry of a row in a hash table.
    private static final int HASH_ENTRY_BYTES = 104;

    private final @Nullable MemoryBudget statement;
    private final StatementMemory shared;
    private final long limitBytes;
    private long reservedBytes;

    MemoryBudget(StatementMemory shared, long limitBytes) {
        this(null, shared, limitBytes);
    }

    private MemoryBudget(
            @Nullable MemoryBudget statement, StatementMemory shared, long limitBytes) {
        this.statement = statement;
        this.shared = shared;
        this.limitBytes = limitBytes;
    }

    MemoryBudget newShare() {
        return new MemoryBudget(this, shared, limitBytes);
    }

    public long reservedBytes() {
        return reservedBytes;
    }

    /// What the whole statement can still reserve.
    public long freeBytes() {
        return statement != null
                ? statement.freeBytes()
                : Math.min(limitBytes - reservedBytes, shared.freeBytes());
    }

    public void reserve(@Nullable Object[] row) {
        adjust(sizeBytes(row));
    }

    public void reserveHashEntry(@Nullable Object[] key) {
        adjust(HASH_ENTRY_BYTES + sizeBytes(key));
    }

    public void release(@Nullable Object[] row) {
        adjust(-sizeBytes(row));
    }

    public void releaseAll() {
        adjust(-reservedBytes);
    }

    /// Checks that there is room for values that live only while one row is computed. The node must
    /// also have room for the copies that converting and sending them makes.
    public void requireFree(long bytes) {
        if (statement != null) {
            statement.requireFree(bytes);
        } else {
            requireWithinLimit(bytes);
            shared.chargePeak(2 * bytes);
        }
    }

    /// Reserves bytes, or releases them if the number is negative.
    public void adjust(long bytes) {
        if (statement != null) {
            statement.adjust(bytes);
        } else {
            requireWithinLimit(bytes);
            shared.adjust(bytes);
        }
        reservedBytes += bytes;
    }

    private void requireWithinLimit(long moreBytes) {
        if (reservedBytes + moreBytes <= limitBytes) return;
        throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                .withDetail(
                        "The statement needs more than its limit of " + limitBytes / 1024 + " kB.")
                .withHint(
                        "Sort, group or join fewer rows, add an index, or raise"
                                + " capstan.statement_memory.");
    }

    private static long sizeBytes(@Nullable Object[] row) {
        long bytes = ROW_OVERHEAD_BYTES;
        for (Object value : row) {
            bytes += Integer.BYTES + Values.sizeBytes(value);
        }
        return bytes;
    }
}
