package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import java.util.Optional;

/// Resolves the level of a read. The request's level comes first, then the session's, then the
/// table's, then the cluster's default.
///
/// The resolved level is never weakened or strengthened afterwards. If the table does not support
/// or allow it, the read is refused ([Guarantees#checkLevel]).
public final class LevelResolver {
    private LevelResolver() {}

    /// The level of a read.
    public static Consistency resolve(
            Optional<Consistency> request, Optional<Consistency> session, TablePolicy table) {
        return request.or(() -> session).orElse(table.consistency());
    }

    /// The policy of a table that is created without a level of its own. It takes the cluster's
    /// default level if such a table supports that level and its floor allows it.
    public static TablePolicy withClusterDefault(
            TablePolicy defaults, Optional<Consistency> cluster) {
        return withClusterDefault(defaults, cluster, ProtocolRegistry.BUILT_IN);
    }

    public static TablePolicy withClusterDefault(
            TablePolicy defaults, Optional<Consistency> cluster, ProtocolRegistry protocols) {
        return cluster.filter(level -> allows(protocols.guarantees(defaults), level))
                .map(defaults::withConsistency)
                .orElse(defaults);
    }

    private static boolean allows(ParseResult<Guarantees> table, Consistency level) {
        return table instanceof ParseResult.Value<Guarantees>(Guarantees its)
                && its.checkLevel("", level) instanceof LevelCheck.Allowed;
    }
}
