package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lets a transaction grow beyond the limits of its buffer: the store keeps its writes, locks and
/// reads on disk. Null stands for an absent row. A failure may end the transaction.
public interface KvStaging {
    /// From now on the transaction stages its buffer by itself when that holds about twice as many
    /// `rows`; never if they are 0.
    void stageBeyond(int rows);

    /// The number of writes that a statement should collect before it stages them; 0 if it cannot.
    int thresholdRows();

    /// Stages writes that reads and locks do not see before [#showHidden], or a rollback to an
    /// earlier savepoint undoes them. Returns false, and does nothing, if the store is too old.
    boolean stageHidden(String keyspace, Map<Bytes, @Nullable Bytes> values);

    /// The hidden writes of those keys that have one.
    Map<Bytes, @Nullable Bytes> hiddenWrites(String keyspace, List<Bytes> keys);

    void showHidden();
}
