package io.capstan.core.catalog;

import io.capstan.core.Internal;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import java.util.List;
import java.util.Optional;

/// The tables in which the gateways for DynamoDB, CQL and etcd keep their rows.
///
/// Users' data is in tables such as `cql.NAME`, and a gateway's own rows, among them its schema, in
/// tables such as `cql-NAME`. No grant on the data covers the latter.
@Internal
public final class GatewayTables {
    private static final List<String> GATEWAYS = List.of("dynamodb", "cql", "etcd");

    private GatewayTables() {}

    /// The gateway that keeps this table, if any.
    public static Optional<String> gatewayOf(String table) {
        for (String gateway : GATEWAYS)
            if (table.startsWith(gateway)
                    && (table.startsWith(".", gateway.length())
                            || table.startsWith("-", gateway.length())))
                return Optional.of(gateway);
        return Optional.empty();
    }

    public static boolean isOwnTable(String table) {
        return gatewayOf(table).filter(gateway -> table.startsWith(gateway + "-")).isPresent();
    }

    /// What a request needs that passes the gateway by. The keys of such a table are not its users'
    /// keys, so a grant with a prefix allows nothing. A write could break its indexes, or forge a
    /// login.
    public static Grant outsideGateway(Grant needed) {
        if (gatewayOf(needed.tables()).isEmpty()) return needed;
        boolean isOwn = isOwnTable(needed.tables());
        return switch (needed.privilege()) {
            case READ -> Grant.on(Privilege.READ, isOwn ? Grant.ALL_TABLES : needed.tables());
            case ADMINISTER -> isOwn ? Grant.EVERYTHING : needed;
            case WRITE, CREATE -> Grant.EVERYTHING;
        };
    }
}
