package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.quorum.ReplicaCount;

/// Says where a write may ask for fewer replicas than its table's `write_quorum`. A silent replica
/// may hold the only copy of such a write, so healing cannot give that replica up.
@Internal
public final class WeakerWrites {
    private static final String SQL_STORAGE = "sql.";

    private WeakerWrites() {}

    /// SQL and some gateways cannot name a number of replicas, and a weaker write that passes them
    /// by gets the table's quorum.
    public static boolean areExcluded(String table, TablePolicy policy) {
        return table.startsWith(SQL_STORAGE)
                || Gateways.keeping(table, policy.keepsPrefixes())
                        .filter(GatewayTraits::excludesWeakerWrites)
                        .isPresent();
    }

    /// Whether a write that names this count gets the table's instead.
    public static boolean isRaised(String table, TablePolicy policy, ReplicaCount asked) {
        if (asked.equals(ReplicaCount.AS_TABLE)
                || policy.has(Trait.ONE_ORDER)
                || !areExcluded(table, policy)) return false;
        var sizes = new QuorumSizes(policy);
        return sizes.writesLocally(ReplicaCount.AS_TABLE)
                ? !asked.isLocal() && !asked.equals(ReplicaCount.ALL)
                : sizes.writeQuorum(asked) < sizes.writeQuorum(ReplicaCount.AS_TABLE);
    }
}
