package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.List;

/// What a transaction reads with one request.
public sealed interface RowsToRead {
    record Keys(List<Bytes> keys) implements RowsToRead {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /// At most `limit` rows in `keys`, from the routing key `start` to the end of its shard.
    record Page(KeyRange keys, Bytes start, int limit) implements RowsToRead {}

    /// No rows, only whether these earlier reads would still return the same.
    record Recheck(List<KeyRead> keys, List<PageRead> pages) implements RowsToRead {
        public Recheck {
            keys = List.copyOf(keys);
            pages = List.copyOf(pages);
        }
    }
}
