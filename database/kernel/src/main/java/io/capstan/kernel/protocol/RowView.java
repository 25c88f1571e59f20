package io.capstan.kernel.protocol;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.util.Optional;

/// A view of a shard's newest rows that includes the writes of the current batch.
public interface RowView {
    Optional<Row> get(Bytes key);

    /// Passes the rows with routing keys after `after` (empty: all rows) to `visitor`, in ascending
    /// order of the routing key, until it returns false.
    void scan(Bytes after, RowVisitor visitor);
}
