package io.capstan.sql.store;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.shard.Partitioning;

/// A key-value table.
///
/// @param ordered whether scans return keys in order (range partitioning)
/// @param transactional whether transactions can use it
/// @param conditional whether it supports compare-and-set
/// @param isOfGateway whether it holds the rows of DynamoDB, CQL or etcd, which SQL does not show
public record Keyspace(
        String name,
        boolean ordered,
        boolean transactional,
        boolean conditional,
        boolean isOfGateway) {
    public Keyspace(String name, boolean ordered, boolean transactional, boolean conditional) {
        this(name, ordered, transactional, conditional, false);
    }

    public static Keyspace of(String name, TablePolicy policy) {
        return new Keyspace(
                name,
                policy.partitioning() == Partitioning.RANGE,
                policy.has(Trait.TRANSACTIONS),
                policy.supportsConditions(),
                GatewayTables.gatewayOf(name, policy.keepsPrefixes()).isPresent());
    }
}
