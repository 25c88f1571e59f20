package io.capstan.core.request;

import io.capstan.core.id.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The name that [ReplicaEvidence] had at first; programs that use it go on working.
///
/// @deprecated use [ReplicaEvidence]
@Deprecated
public sealed interface Evidence permits ReplicaEvidence {
    Evidence NONE = ReplicaEvidence.NONE;

    List<NodeId> answered();

    List<NodeId> spares();

    List<NodeId> silent();

    Optional<Duration> staleness();
}
