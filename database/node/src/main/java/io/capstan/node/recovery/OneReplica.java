package io.capstan.node.recovery;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.node.Protocols;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The policy that a table with a log has after a recovery, which leaves one replica of each shard.
///
/// An option that needs more replicas, such as a minimum of copies, takes its nearest value. A
/// table whose protocol needs more gets the default protocol: every log leads to the same state.
final class OneReplica {
    private OneReplica() {}

    static TablePolicy policyOf(TablePolicy old) {
        Map<String, String> changes = new TreeMap<>();
        changes.put("replicas", "1");
        PolicyCheck check = Protocols.REGISTRY.alter(old, changes);
        if (check instanceof PolicyCheck.Refused refused)
            check = Protocols.REGISTRY.alter(old, refused.appliedTo(changes));
        if (check instanceof PolicyCheck.Accepted one && one.policy().replicas() == 1)
            return one.policy();
        SortedMap<String, String> options = PolicyOptions.toOptions(old);
        options.keySet().removeAll(TableProtocol.of(old).options().keySet());
        options.remove("replication");
        options.putAll(changes);
        return Protocols.REGISTRY.parse(options).orElseThrow();
    }
}
