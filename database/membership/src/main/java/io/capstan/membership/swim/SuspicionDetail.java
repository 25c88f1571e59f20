package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import java.util.List;

/// Explains why a member is not considered alive.
///
/// - `accusers`: the members whose probes failed or, if unknown, the one that reported it.
public record SuspicionDetail(Liveness liveness, List<NodeId> accusers) {}
