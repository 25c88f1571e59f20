package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.api.SqlReplication;
import io.capstan.sql.api.SqlSlots;
import io.capstan.sql.store.WaitLimit;

/// Logical replication through a client that has all rights.
public record ClusterReplication(CapstanClient client, long systemId) implements SqlReplication {
    @Override
    public SqlSlots slots() {
        return new StoredSlots(client);
    }

    @Override
    public SqlHistory history(String database, WaitLimit limit) {
        return new FeedHistory(client, database, limit);
    }
}
