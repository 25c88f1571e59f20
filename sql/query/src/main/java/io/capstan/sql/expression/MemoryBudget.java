package io.capstan.sql.expression;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.BlockFile;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Counts the estimated size of the rows that a statement, or one of its operators, holds, and owns
/// its blocks of the temporary file. A share that [#isFull] moves rows there. If the statement
/// still reaches its own limit or that of its node, it fails with 53200.
public final class MemoryBudget {
    /// The array of a row and its entry in a list.
    private static final int ROW_OVERHEAD_BYTES = 24;

    /// The key and the entry of a row in a hash table.
    private static final int HASH_ENTRY_BYTES = 104;

    /// A share looks at the free memory whenever it has grown by this much. Less is never spilled.
    private static final int CHECK_STEP_BYTES = 4 << 10;

    /// A row or value of this size cannot be divided or spilled away. So a statement may hold the
    /// largest one twice beyond its own limit, as a merge of two runs does.
    private static final long LARGE_ROW_BYTES = 16 << 20;

    private final @Nullable MemoryBudget parent;
    private final StatementMemory shared;
    private final long limitBytes;
    private long reservedBytes;
    private long allowanceBytes;
    private long nextCheckBytes = CHECK_STEP_BYTES;
    private @Nullable BitSet blocks;

    public MemoryBudget(StatementMemory shared, long limitBytes) {
        this(null, shared, limitBytes);
    }

    private MemoryBudget(@Nullable MemoryBudget parent, StatementMemory shared, long limitBytes) {
        this.parent = parent;
        this.shared = shared;
        this.limitBytes = limitBytes;
    }

    /// A part that can be released alone. Releasing this budget ends it too.
    public MemoryBudget newShare() {
        return new MemoryBudget(this, shared, limitBytes);
    }

    public long reservedBytes() {
        return reservedBytes;
    }

    /// What the whole statement can still reserve.
    public long freeBytes() {
        return parent != null
                ? parent.freeBytes()
                : Math.min(Math.max(0, limitBytes - reservedBytes), shared.freeBytes());
    }

    /// Whether the share holds more than is still free, and could spill. So the first of several
    /// large operators gets half of the memory, the next a quarter, and there is room for each.
    public boolean isFull() {
        if (reservedBytes < nextCheckBytes) return false;
        if (reservedBytes > freeBytes() && shared.canSpill()) return true;
        nextCheckBytes = reservedBytes + CHECK_STEP_BYTES;
        return false;
    }

    /// Writes to the temporary file, and returns the first block.
    public int write(Bytes bytes) {
        int first = shared.file().write(bytes);
        for (MemoryBudget owner = this; owner != null; owner = owner.parent) {
            if (owner.blocks == null) owner.blocks = new BitSet();
            owner.blocks.set(first, first + BlockFile.blocksFor(bytes.length()));
        }
        return first;
    }

    public Bytes read(int firstBlock, int length) {
        return shared.file().read(firstBlock, length);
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
        nextCheckBytes = CHECK_STEP_BYTES;
        if (blocks == null) return;
        shared.file().free(blocks);
        for (MemoryBudget owner = parent; owner != null; owner = owner.parent)
            Objects.requireNonNull(owner.blocks).andNot(blocks);
        blocks = null;
    }

    /// Checks that there is room for values that live only while one row is computed. The node must
    /// also have room for the copies that converting and sending them makes.
    public void requireFree(long bytes) {
        if (parent != null) {
            parent.requireFree(bytes);
        } else {
            requireWithinLimit(bytes);
            shared.chargePeak(2 * bytes);
        }
    }

    /// Reserves bytes, or releases them if the number is negative.
    public void adjust(long bytes) {
        if (parent != null) {
            parent.adjust(bytes);
        } else {
            requireWithinLimit(bytes);
            shared.adjust(bytes);
        }
        reservedBytes += bytes;
    }

    private void requireWithinLimit(long moreBytes) {
        if (moreBytes >= LARGE_ROW_BYTES)
            allowanceBytes =
                    Math.max(allowanceBytes, 2 * Math.min(moreBytes, ValueLimits.MAX_ROW_BYTES));
        if (reservedBytes + moreBytes <= limitBytes + allowanceBytes) return;
        throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                .withDetail(
                        "The statement needs more than its limit of " + limitBytes / 1024 + " kB.")
                .withHint(
                        "Hold fewer rows or smaller values at once, or raise"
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
