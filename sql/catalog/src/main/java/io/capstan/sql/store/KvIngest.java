package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import java.util.List;

/// Writes many rows of one keyspace outside transactions, without locks, and without waiting for
/// each. All methods can throw [KvException]; any of the rows may then still be written.
public interface KvIngest {

    /// Takes each key at most once between two flushes. Ascending keys are the fastest.
    void put(Bytes key, Bytes value);

    /// For a copied row. In a keyspace with a ttl it keeps its expiry, or its lack of one.
    default void put(Bytes key, Bytes value, Expiry expiry) {
        put(key, value);
    }

    void delete(Bytes key);

    /// Returns when all rows are written. None of them is written again afterwards.
    void flush();

    default void putAll(List<KvPage.Entry> rows) {
        for (KvPage.Entry row : rows) put(row.key(), row.value());
    }
}
