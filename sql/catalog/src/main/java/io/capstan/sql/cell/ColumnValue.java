package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.cell.Cell;
import io.capstan.sql.type.ValueEncoding;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A value that one write has given to a column. Its cell is in a [slot][Slots], or is the column's
/// **base cell**, whose element is empty.
///
/// A cell begins with four random bytes of its writer; in a slot, their last bits are flags. The
/// encoded value follows.
///
/// @param content what follows these four bytes; null for a large value that has lost the base cell
record ColumnValue(Cell cell, @Nullable Bytes content) {
    /// Added to the timestamps in slots, so that the deletion of a row does not reach them.
    static final long ABOVE_DELETIONS = 1L << 62;

    /// Its insert would not have written it, had it found the row.
    static final int YIELDS = 1;

    /// It depends on the column's old value, so it loses an update even to an equal value.
    static final int COMPUTED = 2;

    /// The value is large. It is in the base cell, and the slot has only its hash.
    static final int IN_BASE = 4;

    static final int FLAGS = YIELDS | COMPUTED | IN_BASE;

    static boolean isInSlot(Cell cell) {
        return cell.timestamp() >= ABOVE_DELETIONS;
    }

    static long timestampOf(Cell cell) {
        return isInSlot(cell) ? cell.timestamp() - ABOVE_DELETIONS : cell.timestamp();
    }

    static ColumnValue of(Cell cell) {
        return new ColumnValue(cell, contentOf(cell));
    }

    private static Bytes contentOf(Cell cell) {
        return cell.value().slice(Integer.BYTES, cell.value().length());
    }

    long timestamp() {
        return timestampOf(cell);
    }

    boolean has(int flag) {
        return isInSlot(cell) && (cell.value().intAt(0) & flag) != 0;
    }

    /// The encoded value, without the totals that a counter's assignment replaces.
    @Nullable Bytes field() {
        if (content == null) return null;
        var in = new WireReader(content);
        ValueEncoding.skip(in);
        return in.remaining() == 0 ? content : content.slice(0, content.length() - in.remaining());
    }

    /// Zero for the cells of one write.
    int compareTimes(ColumnValue other) {
        return timestamp() != other.timestamp()
                ? Long.compare(timestamp(), other.timestamp())
                : Integer.compareUnsigned(
                        cell.value().intAt(0) | FLAGS, other.cell.value().intAt(0) | FLAGS);
    }

    /// The later wins. But a value that yields loses to all others, and to an earlier one that
    /// yields.
    boolean beats(ColumnValue other) {
        if (has(YIELDS) != other.has(YIELDS)) return other.has(YIELDS);
        return has(YIELDS) ? compareTimes(other) < 0 : compareTimes(other) > 0;
    }

    /// Whether nothing is lost if the winner replaces it.
    boolean agreesWith(ColumnValue winner) {
        if (has(COMPUTED) || winner.has(COMPUTED)) return false;
        Bytes kept = Objects.requireNonNull(winner.field());
        return content == null
                ? contentOf(cell).longAt(0) == KeyHash.of(kept)
                : Objects.equals(kept, field());
    }

    Conflict.Side asSide() {
        return new Conflict.Side(cell.element(), timestamp(), field());
    }
}
