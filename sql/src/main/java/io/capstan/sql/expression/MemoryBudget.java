package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// Counts the estimated size of the rows that a statement, or one of its operators, holds. Nothing
/// spills to disk: at the limit, the statement fails with 53200.
public final class MemoryBudget {
    /// The array of a row and its entry in a list.
    private static final int ROW_OVERHEAD_BYTES = 24;

    /// The key and the entry of a row in a hash table.
    private static final int HASH_ENTRY_BYTES = 104;

    private final @Nullable MemoryBudget statement;
    private final long limitBytes;
    private long reservedBytes;

    MemoryBudget(long limitBytes) {
        this(null, limitBytes);
    }

    private MemoryBudget(@Nullable MemoryBudget statement, long limitBytes) {
        this.statement = statement;
        this.limitBytes = limitBytes;
    }

    MemoryBudget newShare() {
        return new MemoryBudget(this, limitBytes);
    }

    public long reservedBytes() {
        return reservedBytes;
    }

    /// What the whole statement can still reserve.
    public long freeBytes() {
        return statement != null ? statement.freeBytes() : limitBytes - reservedBytes;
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

    /// Checks that there is room for values that live only while one row is computed.
    public void requireFree(long bytes) {
        adjust(bytes);
        adjust(-bytes);
    }

    /// Reserves bytes, or releases them if the number is negative.
    public void adjust(long bytes) {
        reservedBytes += bytes;
        if (statement != null) {
            statement.adjust(bytes);
        } else if (reservedBytes > limitBytes) {
            throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                    .withDetail(
                            "The statement needs more than its limit of "
                                    + limitBytes / 1024
                                    + " kB.")
                    .withHint("Sort, group or join fewer rows, or add an index.");
        }
    }

    private static long sizeBytes(@Nullable Object[] row) {
        long bytes = ROW_OVERHEAD_BYTES;
        for (Object value : row) {
            bytes += Integer.BYTES + Values.sizeBytes(value);
        }
        return bytes;
    }
}
