package io.capstan.cql.schema;

import io.capstan.cql.type.CqlType;

/// A column of a table. Its `id` names its cells, and is never used again in that table. `position`
/// counts within the partition key or the clustering columns, and is -1 for others.
public record Column(
        int id, String name, CqlType type, Role role, int position, boolean descending) {
    /// In the order in which `SELECT *` lists them. The ordinals are stored.
    public enum Role {
        PARTITION_KEY,
        CLUSTERING,
        STATIC,
        REGULAR
    }

    public boolean isKey() {
        return isPartitionKey() || isClustering();
    }

    public boolean isPartitionKey() {
        return role == Role.PARTITION_KEY;
    }

    public boolean isClustering() {
        return role == Role.CLUSTERING;
    }

    public boolean isStatic() {
        return role == Role.STATIC;
    }

    public boolean isRegular() {
        return role == Role.REGULAR;
    }

    public Column named(String newName) {
        return new Column(id, newName, type, role, position, descending);
    }

    public Column typed(CqlType newType) {
        return new Column(id, name, newType, role, position, descending);
    }

    @Override
    public String toString() {
        return name;
    }
}
