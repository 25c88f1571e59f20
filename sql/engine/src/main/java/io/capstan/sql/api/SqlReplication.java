package io.capstan.sql.api;

import io.capstan.sql.store.WaitLimit;

/// What logical replication needs of the cluster.
public interface SqlReplication {
    /// The same for all nodes of the cluster.
    long systemId();

    SqlSlots slots();

    /// Its calls check the limit several times a second while they wait.
    SqlHistory history(String database, WaitLimit limit);
}
