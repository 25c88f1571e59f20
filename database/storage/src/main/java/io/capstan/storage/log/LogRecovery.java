package io.capstan.storage.log;

import java.util.List;

/// A recovered log, ready for new records, and the report of its recovery.
public record LogRecovery(NodeLog log, RecoveryReport report) {
    /// The replicas that lost persisted data. They must stop, report it, and come back under
    /// another id. The others continue.
    public List<ReplicaLog> corruptReplicas() {
        return log.replicas().stream().filter(each -> each.corruption().isPresent()).toList();
    }
}
