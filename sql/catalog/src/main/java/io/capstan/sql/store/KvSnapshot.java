package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The snapshot of a statement under READ COMMITTED, which outlasts those of the statements inside
/// it.
public interface KvSnapshot {
    /// The transaction's writes over the snapshot's values, whatever it has locked since. The
    /// commit does not verify them.
    List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys);

    /// Makes it the transaction's snapshot again. No round trip.
    void resume();
}
