package io.capstan.operatorsim.application;

import io.capstan.client.net.CrdtTable;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.operatorsim.cluster.Cluster;

/// A table of CRDT counters. A value is reached by one increment, so one that counts twice shows.
final class Counters extends KeyValues {
    Counters(Cluster cluster, String name, String options) {
        super(cluster, name, options);
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        cluster.run(client -> {
            CrdtTable table = client.table(name).crdts();
            table.update(bytes(key), CrdtUpdate.increment(value - table.get(bytes(key)).counter()));
        });
    }

    @Override
    public void delete(int key) {
        cluster.run(client -> client.table(name).crdts().update(bytes(key), CrdtUpdate.delete()));
    }

    @Override
    public boolean hasExpiry() {
        return false;
    }
}
