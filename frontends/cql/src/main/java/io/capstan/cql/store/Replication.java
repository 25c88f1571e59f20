package io.capstan.cql.store;

import java.util.SortedMap;
import java.util.TreeMap;

/// How many replicas a keyspace asks for. `byRegion` is empty for `SimpleStrategy`.
public record Replication(int replicas, SortedMap<String, Integer> byRegion) {
    public static Replication of(int replicas) {
        return new Replication(replicas, new TreeMap<>());
    }

    public static Replication of(SortedMap<String, Integer> byRegion) {
        return new Replication(
                byRegion.values().stream().mapToInt(Integer::intValue).sum(), byRegion);
    }
}
