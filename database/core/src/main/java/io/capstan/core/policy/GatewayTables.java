package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.TablePolicy;
import java.util.List;
import java.util.Optional;

/// The tables in which the gateways for DynamoDB, CQL and etcd keep their rows.
///
/// Users' data is in tables such as `cql.NAME`, and a gateway's own rows, among them its schema, in
/// tables such as `cql-NAME`. No grant on the data covers the latter. All have
/// `partitioning=prefix`, which came with the gateways. So an older table with such a name stays
/// what it was.
@Internal
public final class GatewayTables {
    private static final List<String> GATEWAYS = List.of("dynamodb", "cql", "etcd");

    private GatewayTables() {}

    /// The gateway that keeps this table, if any.
    public static Optional<String> gatewayOf(String table, boolean keepsPrefixes) {
        if (!keepsPrefixes) return Optional.empty();
        for (String gateway : GATEWAYS)
            if (table.startsWith(gateway + ".") || table.startsWith(gateway + "-"))
                return Optional.of(gateway);
        return Optional.empty();
    }

    /// Whether a gateway would keep its own rows under this name.
    public static boolean isOwnName(String table) {
        return GATEWAYS.stream().anyMatch(gateway -> table.startsWith(gateway + "-"));
    }

    /// Why the table must stay one shard; empty if it may have more.
    public static Optional<String> whyOneShard(String table, boolean keepsPrefixes) {
        return keepsPrefixes && table.equals("cql-schema")
                ? Optional.of(
                        "table 'cql-schema' is always one shard, because CQL reads and changes it in one step")
                : Optional.empty();
    }

    /// What a request to this table needs if it passes the gateway by. The keys of a gateway's
    /// table are not its users' keys, so a grant with a prefix allows nothing. A write could break
    /// its indexes, or forge a login.
    public static Grant outsideGateway(Grant needed, TablePolicy policy) {
        if (gatewayOf(needed.tables(), policy.keepsPrefixes()).isEmpty()) return needed;
        boolean isOwn = isOwnName(needed.tables());
        return switch (needed.privilege()) {
            case READ -> Grant.on(Privilege.READ, isOwn ? Grant.ALL_TABLES : needed.tables());
            case ADMINISTER -> isOwn ? Grant.EVERYTHING : needed;
            case WRITE, CREATE -> Grant.EVERYTHING;
        };
    }
}
