package io.capstan.serving.cluster;

import java.util.Locale;
import java.util.Optional;

/// The protocols that gateways serve besides PostgreSQL's. The words are stored, and never change.
public enum GatewayKind {
    DYNAMODB("DynamoDB"),
    CQL("CQL"),
    ETCD("etcd");

    private final String displayName;

    GatewayKind(String displayName) {
        this.displayName = displayName;
    }

    /// The name of its flag, and of its port in metrics and logs.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String displayName() {
        return displayName;
    }

    /// The names of the tables with users' data begin with this, such as `cql.`.
    public String dataPrefix() {
        return word() + ".";
    }

    /// The names of the gateway's own tables begin with this, such as `cql-`. No grant on the data
    /// covers them.
    public String ownPrefix() {
        return word() + "-";
    }

    /// The gateway that keeps this table, if any.
    public static Optional<GatewayKind> ofTable(String name) {
        for (GatewayKind kind : values())
            if (name.startsWith(kind.dataPrefix()) || name.startsWith(kind.ownPrefix()))
                return Optional.of(kind);
        return Optional.empty();
    }
}
