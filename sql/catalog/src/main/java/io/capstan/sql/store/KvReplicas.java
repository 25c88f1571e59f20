package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.time.Duration;
import java.util.List;

/// What the store can do without distant leaders; see docs/internals/local-statements.md. The
/// defaults are those of a store with one copy of its rows.
public interface KvReplicas {
    KvReplicas NONE = new KvReplicas() {};

    /// Whether the node knows that the cluster has `LOCAL_STATEMENTS`. It never waits.
    default boolean allowsLocalStatements() {
        return false;
    }

    /// The version of the catalog in this keyspace, at most a lease ago; no round trip while it is
    /// asked for regularly. If the node [#isCutOff], the newest that it has heard of. 0 if that is
    /// none.
    default long recentCatalogVersion(String keyspace, WaitLimit limit) {
        return 0;
    }

    /// The same, but as it is now.
    default long newestCatalogVersion(String keyspace) {
        return 0;
    }

    /// Returns once no node that reaches the leader relies on an earlier [#recentCatalogVersion].
    default void awaitCatalogLeases() {}

    /// Whether the leader of the keyspace's first shard was silent when it was last asked. It never
    /// waits.
    default boolean isCutOff(String keyspace) {
        return false;
    }

    /// Finds out in the background whether the node [#isCutOff].
    default void suspect(String keyspace) {}

    /// The shards whose leaders do not answer within a moment.
    default List<KvShards.Shard> silentShards(String keyspace) {
        return List.of();
    }

    /// Where the shard of this key began when the node last looked.
    default Bytes shardStart(String keyspace, Bytes key) {
        return Bytes.EMPTY;
    }

    /// Each of its reads fails after `deadline`.
    default KvReplicaReads reads(Duration deadline) {
        throw new KvException(KvException.Kind.UNAVAILABLE, "this store has no replicas");
    }
}
