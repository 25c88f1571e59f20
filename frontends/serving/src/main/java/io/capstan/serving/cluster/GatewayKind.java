package io.capstan.serving.cluster;

import java.util.Locale;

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
}
