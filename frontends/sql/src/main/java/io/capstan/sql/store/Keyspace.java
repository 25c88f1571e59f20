package io.capstan.sql.store;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.shard.Partitioning;

/// A key-value table.
///
/// @param ordered whether scans return keys in order (range partitioning)
/// @param transactional whether transactions can use it
/// @param conditional whether it supports compare-and-set
public record Keyspace(String name, boolean ordered, boolean transactional, boolean conditional) {
    public static Keyspace of(String name, TablePolicy policy) {
        return new Keyspace(
                name,
                policy.partitioning() == Partitioning.RANGE,
                policy.has(Trait.TRANSACTIONS),
                policy.supportsConditions());
    }
}
