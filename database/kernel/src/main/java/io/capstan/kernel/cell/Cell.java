package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;

/// One statement about a row: a value, or the deletion of values.
///
/// - `column`: from 1; [#ROW] for what concerns the row as a whole.
/// - `element`: the key within a collection; empty in other columns.
/// - `timestamp`: chosen by the client, in microseconds; it decides between cells.
/// - `ttlSeconds`, `expirySeconds`: how long a value lives, and the second since 1970 from which it
///   counts as deleted; both 0 if it stays.
@Internal
public record Cell(
        Kind kind,
        int column,
        Bytes element,
        Bytes value,
        long timestamp,
        int ttlSeconds,
        long expirySeconds) {
    /// The column of a row's marker, which keeps a row alive that has no other value.
    public static final int ROW = 0;

    /// The ordinals are stored.
    public enum Kind {
        /// Deletes the rows of a partition from `element` until before `value` (empty: to the end).
        /// Only a head row has it.
        RANGE_DELETION,
        ROW_DELETION,
        /// Deletes all elements of a column.
        COLUMN_DELETION,
        VALUE,
        /// Deletes one value.
        TOMBSTONE,
        /// Adds [an amount][Amounts] to a counter. Its coordinator replaces it by a value: its own
        /// total.
        INCREMENT
    }

    public static Cell value(int column, Bytes element, Bytes value, long timestamp) {
        return new Cell(Kind.VALUE, column, element, value, timestamp, 0, 0);
    }

    public static Cell marker(long timestamp) {
        return value(ROW, Bytes.EMPTY, Bytes.EMPTY, timestamp);
    }

    public static Cell tombstone(int column, Bytes element, long timestamp) {
        return new Cell(Kind.TOMBSTONE, column, element, Bytes.EMPTY, timestamp, 0, 0);
    }

    public static Cell columnDeletion(int column, long timestamp) {
        return new Cell(Kind.COLUMN_DELETION, column, Bytes.EMPTY, Bytes.EMPTY, timestamp, 0, 0);
    }

    public static Cell rowDeletion(long timestamp) {
        return new Cell(Kind.ROW_DELETION, ROW, Bytes.EMPTY, Bytes.EMPTY, timestamp, 0, 0);
    }

    public static Cell rangeDeletion(Bytes from, Bytes until, long timestamp) {
        return new Cell(Kind.RANGE_DELETION, ROW, from, until, timestamp, 0, 0);
    }

    public static Cell increment(int column, long delta, long timestamp) {
        return increment(column, Bytes.ofLong(delta), timestamp);
    }

    public static Cell increment(int column, Bytes amount, long timestamp) {
        return new Cell(Kind.INCREMENT, column, Bytes.EMPTY, amount, timestamp, 0, 0);
    }

    /// This value with a lifetime that begins now; 0 for none.
    public Cell expiring(int seconds, long nowSeconds) {
        if (seconds == 0) return this;
        return new Cell(kind, column, element, value, timestamp, seconds, nowSeconds + seconds);
    }

    public boolean expires() {
        return expirySeconds != 0;
    }

    public boolean isLive(long nowSeconds) {
        return kind == Kind.VALUE && (!expires() || nowSeconds < expirySeconds);
    }

    /// Whether this deletes a range that has the row with this clustering key.
    public boolean deletesRow(Bytes clustering) {
        return kind == Kind.RANGE_DELETION
                && element.compareTo(clustering) <= 0
                && (value.isEmpty() || clustering.compareTo(value) < 0);
    }

    /// The order within a row. Of cells that are equal in it, one wins ([#beats]).
    static int comparePlaces(Cell one, Cell other) {
        if (one.column != other.column) return Integer.compare(one.column, other.column);
        int byKind = one.placeKind().compareTo(other.placeKind());
        if (byKind != 0) return byKind;
        int byElement = one.element.compareTo(other.element);
        if (byElement != 0 || one.kind != Kind.RANGE_DELETION) return byElement;
        return one.value.compareTo(other.value);
    }

    private Kind placeKind() {
        return kind == Kind.TOMBSTONE ? Kind.VALUE : kind;
    }

    /// The later timestamp wins; then a tombstone, a value that expires, the one that expires
    /// later, and the greater value.
    boolean beats(Cell other) {
        if (timestamp != other.timestamp) return timestamp > other.timestamp;
        if (kind != other.kind) return kind == Kind.TOMBSTONE;
        if (expirySeconds != other.expirySeconds) return expirySeconds > other.expirySeconds;
        int byValue = value.compareTo(other.value);
        return byValue != 0 ? byValue > 0 : ttlSeconds > other.ttlSeconds;
    }
}
