package io.capstan.core.wire;

import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;

/// One node of one cluster. The node's id alone is not enough: founders have the same ids in every
/// cluster.
public record NodeIdentity(ClusterId cluster, NodeId node) {}
