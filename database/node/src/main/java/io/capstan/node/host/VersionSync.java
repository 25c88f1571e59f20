package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.NodeActors;
import io.capstan.node.version.ClusterVersionTracker;
import java.util.Optional;

/// Follows the cluster version, tells the peers what this node supports and requires, and stops the
/// node if its program is too old.
record VersionSync(ClusterVersionTracker versions, NodeActors actors, Lifecycle lifecycle)
        implements HostPart {
    @Override
    public void run(CurrentTime now) {
        versions.follow(now.monotonicNanos());
        Optional<String> tooOld = versions.refusal();
        if (tooOld.isPresent()) lifecycle.stop(tooOld.get());
    }

    /// The data folder durably requires a newer version.
    void synced() {
        versions.synced();
        announce();
    }

    /// Puts the versions into the node's heartbeats.
    void announce() {
        actors.livenessSlot.states(versions.program().newest(), versions.required());
    }
}
