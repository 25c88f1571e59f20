package io.capstan.sql.relation;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and locks the rows of one table for one statement. Every call may be a round trip.
///
/// `columns` are the positions that the query uses; a reader may leave the others null.
/// `expectedRows` sizes the first page of a scan. It is no limit, and `Integer.MAX_VALUE` if the
/// query will probably read everything. A key has one value, never null, for each part of its
/// index.
public interface TableReader {
    /// All rows, in any order.
    RowCursor scan(BitSet columns, int expectedRows);

    /// The rows in a range of an ordered index, in the order of the index.
    default RowCursor scan(Index index, IndexRange range, BitSet columns, int expectedRows) {
        return pages(index, List.of(range), columns, expectedRows).rows();
    }

    /// The same, for a caller with a program. Only that of a primary index is used.
    ScanPages pages(Index index, List<IndexRange> ranges, BitSet columns, int expectedRows);

    /// The rows that the entries of inverted indexes point to. Null if they are so many that a scan
    /// is better.
    default @Nullable RowCursor search(TokenQuery query, BitSet columns, Runnable checkInterrupt) {
        return null;
    }

    /// The rows that the vector index with this name finds near the query, each once. It looks at
    /// the radius whenever the rows that it has fetched are used up.
    default RowCursor nearest(String index, Object query, SearchRadius radius, BitSet columns) {
        radius.abandon();
        return () -> null;
    }

    /// For each key of a unique index, its row or null.
    List<@Nullable Object @Nullable []> lookup(Index index, List<Object[]> keys, BitSet columns);

    /// Whether the shards may read its rows for the scan of another table. That scan checks only
    /// its own table's definition and locks. So unless the statement `hasRead` this one, it reads a
    /// row.
    default boolean becomePartner(boolean hasRead) {
        return false;
    }

    /// The same reader, which notes its requests.
    TableReader counting(Traffic traffic, StatementContext context);

    /// Whether an update can give a row another primary key.
    default boolean keysCanChange() {
        return true;
    }

    /// For locked rows that have changed since the snapshot: whether one may be another row, which
    /// has taken over the primary key of one that moved.
    default boolean mayReplaceMovedRow(List<@Nullable Object[]> rows) {
        return false;
    }

    /// Announces [#lock] before the rows are searched, which saves a round trip.
    default void prepareToLock() {}

    /// Locks rows by primary key. Returns, for each key, all columns of the newest version of its
    /// row, or null if there is no such row or it was skipped.
    List<@Nullable Object @Nullable []> lock(List<Object[]> primaryKeys, RowLock lock);

    /// Takes back the lock on a row that was found, but fails a condition.
    default void undoLock(Object[] primaryKey, RowLock lock) {}

    /// False if locking the row may wait while other locks are held. Otherwise [#lock] must follow.
    default boolean locksWithoutRisk(Object[] primaryKey, RowLock lock) {
        return true;
    }
}
