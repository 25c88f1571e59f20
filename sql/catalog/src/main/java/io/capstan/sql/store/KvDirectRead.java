package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One read of the newest rows of one shard, outside any transaction. Only the event loop makes it.
public interface KvDirectRead {
    /// What to read: a page if there is a `scan`, or else the `keys`. [KvTransaction#readPage]
    /// explains `rowPrefix`.
    record Request(List<Bytes> keys, @Nullable KvScan scan, Bytes rowPrefix) {}

    /// Rows of one moment. `values` has those of the keys, and some to which entries point.
    record Answer(Map<Bytes, @Nullable Bytes> values, @Nullable KvPage page) {}

    /// Whether a leader on this node has answered at once. Otherwise [#send] it.
    boolean isAnswered();

    /// The result lasts until the read has ended, or the statement is interrupted.
    Suspension send();

    /// Null after any failure, if the rows are not all in one shard or are too large for the loop,
    /// or if the catalog has another version.
    @Nullable Answer answer();
}
