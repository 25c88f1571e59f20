package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads of keyspaces with isolation at any replica that can prove the level. They have no
/// snapshot, but fit together within a shard: if that changes between two of them, the second fails
/// with a conflict.
public interface KvReplicaReads {
    List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys, ReadLevel level);

    /// The same for rows that need not fit together, at replicas that have all commits until this
    /// time.
    List<@Nullable Bytes> getEach(String keyspace, List<Bytes> keys, long unixMillis);

    KvPage scan(KvScan scan, ReadLevel level);

    /// For rows that must fit together with one in another shard, which this has read already. The
    /// replicas have the commit that wrote `key` and all earlier ones. A later row is a conflict,
    /// and so is a scan that crosses a bound between shards.
    KvPage scanAsOfWrite(KvScan scan, Bytes key);

    /// For a row that is read before and after the others. Its shard may advance meanwhile, but not
    /// go back.
    @Nullable Bytes getInOrder(String keyspace, Bytes key, ReadLevel level);

    /// How many shards have answered.
    int shards();
}
