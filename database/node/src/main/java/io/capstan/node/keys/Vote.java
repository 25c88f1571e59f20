package io.capstan.node.keys;

import io.capstan.core.attest.Statement;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;

/// An answer that certainly comes from the replica on `voter`. It may still be a lie.
public record Vote(NodeId voter, RequestId id, Statement statement, NodeOutcome outcome) {}
