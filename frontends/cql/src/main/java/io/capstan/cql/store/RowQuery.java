package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.cell.CellKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which rows to read. With `after`, the read goes on behind a row that an earlier one has shown.
public sealed interface RowQuery {
    StoredTable table();

    /// A place in a table. With a null `clustering` it is behind the whole partition.
    record Position(Bytes partitionKey, @Nullable Bytes clustering) {}

    /// Slices of one partition; they ascend and do not overlap, also if it is read `reversed`.
    /// Without slices only the static columns are read.
    record Partition(
            StoredTable table,
            Bytes partitionKey,
            List<Slice> slices,
            boolean reversed,
            @Nullable Bytes after)
            implements RowQuery {}

    /// The partitions with tokens from `first` to `last`, both included, in their order.
    record Tokens(StoredTable table, long first, long last, @Nullable Position after)
            implements RowQuery {
        /// Their stored keys; the range must not be empty.
        KeyRange keys() {
            return new KeyRange(CellKeys.before(first), CellKeys.before(last).prefixEnd());
        }
    }

    /// Those rows of `range` that have a live cell with this term, in their order; for a static
    /// cell, all rows of its partition.
    record Indexed(Tokens range, StoredIndex index, Bytes term) implements RowQuery {
        @Override
        public StoredTable table() {
            return range.table();
        }
    }
}
