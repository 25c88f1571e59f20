package io.capstan.serving.cluster;

import io.capstan.core.format.Feature;
import java.util.Locale;

/// The protocols that gateways serve besides PostgreSQL's. The words are stored, and never change.
public enum GatewayKind {
    DYNAMODB("DynamoDB"),
    CQL("CQL"),
    ETCD("etcd"),
    REDIS("Redis");

    private final String displayName;

    GatewayKind(String displayName) {
        this.displayName = displayName;
    }

    /// The name of its flag, and of its port in metrics and logs.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether its clients speak HTTP, and not a protocol of their own over TCP.
    public boolean isOverHttp() {
        return this == DYNAMODB || this == ETCD;
    }

    /// What the cluster's version must allow before it serves.
    public Feature feature() {
        return this == REDIS ? Feature.REDIS : Feature.GATEWAYS;
    }

    public String displayName() {
        return displayName;
    }
}
