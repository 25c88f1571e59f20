package io.capstan.operatorsim.application;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A CQL table of counters. A value is reached by one increment, so one that counts twice shows.
record CqlCounters(CqlTable keyspace) implements Application {
    @Override
    public void create() {
        keyspace.execute("CREATE KEYSPACE IF NOT EXISTS #" + keyspace.replication(3));
        keyspace.execute("CREATE TABLE IF NOT EXISTS #.t (k int PRIMARY KEY, v counter)");
    }

    @Override
    public boolean uses(String table) {
        return keyspace.uses(table);
    }

    @Override
    public boolean hasExpiry() {
        return false;
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        long present =
                keyspace.execute("SELECT v FROM #.t WHERE k = " + key).stream()
                        .mapToLong(row -> CqlTable.at(row, 0))
                        .sum();
        keyspace.execute("UPDATE #.t SET v = v + " + (value - present) + " WHERE k = " + key);
    }

    @Override
    public void delete(int key) {
        keyspace.execute("DELETE FROM #.t WHERE k = " + key);
    }

    @Override
    public boolean reusesDeletedKeys() {
        return false;
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        keyspace.execute("SELECT k, v FROM #.t")
                .forEach(row ->
                        rows.put(
                                (int) CqlTable.at(row, 0),
                                new Item(CqlTable.at(row, 1), Item.NEVER)));
        return rows;
    }

    @Override
    public List<String> readWorkload() {
        return keyspace.readWorkload();
    }

    @Override
    public boolean declareReplicas(int total) {
        return keyspace.declareReplicas(total);
    }

    @Override
    public void drop() {
        keyspace.drop();
    }
}
