package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.actor.HostObserver;

/// Observes all events of a world, for invariants, counters and traces.
public interface WorldObserver {
    /// The observer of the host in this place.
    HostObserver hostObserver(int place);

    /// How many requests the replicas of users' tables in this place have handled since the last
    /// call. They take time if the node has a service time.
    default int takeHandledRequests(int place) {
        return 0;
    }

    /// A frame arrived at its receiver.
    void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame);

    /// A rare event of the node in this place (0: of the world): it started, crashed or was paused,
    /// or a fault began or ended.
    void eventOccurred(int place, String what);

    default void markReached(CoverageMark mark) {}
}
