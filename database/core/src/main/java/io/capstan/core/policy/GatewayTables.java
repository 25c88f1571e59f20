package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rules for the tables in which gateways keep their rows. They follow from the
/// [GatewayTraits].
@Internal
public final class GatewayTables {
    private GatewayTables() {}

    /// The options of a new table, with the defaults that its gateway has for it.
    public static SortedMap<String, String> withDefaults(
            String table, Map<String, String> options) {
        SortedMap<String, String> all = new TreeMap<>(options);
        Gateways.keeping(table, "prefix".equalsIgnoreCase(options.get("partitioning")))
                .ifPresent(gateway -> gateway.defaultOptions().forEach(all::putIfAbsent));
        return all;
    }

    /// Why the table's gateway could not use a new table with this policy; empty if it could.
    public static Optional<String> whyUnusable(String table, TablePolicy policy) {
        Optional<GatewayTraits> gateway =
                Gateways.keeping(table, policy.keepsPrefixes())
                        .filter(GatewayTraits::hasTablesOfUsers);
        if (gateway.isEmpty()) return Optional.empty();
        if (!policy.runsPrograms())
            return Optional.of(
                    "table '"
                            + table
                            + "' is a database of "
                            + gateway.get().displayName()
                            + ", whose commands run as shard programs, and a table with "
                            + policy.decisiveOption()
                            + " runs none; use replication=raft");
        return whyOneShard(table, true)
                .filter(why -> policy.shards() > 1)
                .map(why -> why + "; use shards=1");
    }

    /// The word of the gateway that keeps this table, if any.
    public static Optional<String> gatewayOf(String table, boolean keepsPrefixes) {
        return Gateways.keeping(table, keepsPrefixes).map(GatewayTraits::word);
    }

    /// Whether a gateway would keep its own rows under this name.
    public static boolean isOwnName(String table) {
        return Gateways.claiming(table).filter(gateway -> gateway.isOwnName(table)).isPresent();
    }

    /// Why the table must stay one shard; empty if it may have more.
    public static Optional<String> whyOneShard(String table, boolean keepsPrefixes) {
        return Gateways.keeping(table, keepsPrefixes)
                .flatMap(gateway -> gateway.whyOneShard(table))
                .map(why -> "table '" + table + "' is always one shard, because " + why);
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
