package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.TablePolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The tables in which the gateways for DynamoDB, CQL, etcd and Redis keep their rows.
///
/// Users' data is in tables such as `cql.NAME`, and a gateway's own rows, among them its schema, in
/// tables such as `cql-NAME`. No grant on the data covers the latter. All have
/// `partitioning=prefix`, which came with the gateways. So an older table with such a name stays
/// what it was.
///
/// Redis came later, when users could have such tables. So it takes only the names of its
/// databases, `redis.0` to `redis.15`.
@Internal
public final class GatewayTables {
    private static final List<String> GATEWAYS = List.of("dynamodb", "cql", "etcd");

    private static final Pattern REDIS_DATABASES = Pattern.compile("redis\\.(\\d|1[0-5])");

    /// Each write leaves an old version of a whole page of a collection, and no command reads one.
    private static final String REDIS_VERSION_AGE = "10s";

    private GatewayTables() {}

    /// Whether the table is a database of Redis.
    public static boolean isOfRedis(String table, boolean keepsPrefixes) {
        return keepsPrefixes
                && table.startsWith("redis.")
                && REDIS_DATABASES.matcher(table).matches();
    }

    /// The options of a new table, with the defaults that its gateway has for it.
    public static SortedMap<String, String> withDefaults(
            String table, Map<String, String> options) {
        SortedMap<String, String> all = new TreeMap<>(options);
        if (isOfRedis(table, "prefix".equalsIgnoreCase(options.get("partitioning")))) {
            all.putIfAbsent("shards", "1");
            all.putIfAbsent("version_age", REDIS_VERSION_AGE);
        }
        return all;
    }

    /// Why the table's gateway could not use a new table with this policy; empty if it could.
    public static Optional<String> whyUnusable(String table, TablePolicy policy) {
        if (!isOfRedis(table, policy.keepsPrefixes())) return Optional.empty();
        if (!policy.runsPrograms())
            return Optional.of(
                    "table '"
                            + table
                            + "' is a database of Redis, whose commands run as shard programs, and a table with "
                            + policy.decisiveOption()
                            + " runs none; use replication=raft");
        return whyOneShard(table, true)
                .filter(why -> policy.shards() > 1)
                .map(why -> why + "; use shards=1");
    }

    /// The gateway that keeps this table, if any.
    public static Optional<String> gatewayOf(String table, boolean keepsPrefixes) {
        if (!keepsPrefixes) return Optional.empty();
        if (isOfRedis(table, true)) return Optional.of("redis");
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
        if (isOfRedis(table, keepsPrefixes))
            return Optional.of(
                    "table '"
                            + table
                            + "' is always one shard, because a command of Redis may use any of its keys in one step");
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
