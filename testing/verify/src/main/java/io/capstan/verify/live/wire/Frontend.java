package io.capstan.verify.live.wire;

import io.capstan.client.gateway.GatewayKind;
import java.util.Locale;
import java.util.Optional;

/// The protocols for which the verifier has a client.
public enum Frontend {
    SQL,
    CQL,
    DYNAMODB,
    ETCD,
    REDIS,
    ZOOKEEPER,
    KAFKA;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Empty for SQL.
    public Optional<GatewayKind> gateway() {
        return this == SQL ? Optional.empty() : Optional.of(GatewayKind.valueOf(name()));
    }

    /// Whether the front end keeps its users' rows in a table of this name.
    public boolean isDataName(String table) {
        return gateway()
                .map(kind -> kind.description().isDataName(table))
                .orElse(table.startsWith("sql."));
    }
}
