package io.capstan.node.handshake;

import io.capstan.core.catalog.NodeEntry;

/// What a node decides about a process that has introduced itself.
sealed interface HandshakeVerdict {
    /// The node accepts the frames of this process.
    record Accepted() implements HandshakeVerdict {}

    /// The node would accept a claim now.
    record NoObjection() implements HandshakeVerdict {}

    /// The node's former process may still be running.
    record Undecided() implements HandshakeVerdict {}

    /// `other` has run as the same node after this process had started.
    record Duplicate(ProcessIntroduction other) implements HandshakeVerdict {}

    /// The folder of this process lacks something that `former` has written.
    record Outdated(KnownProcess former) implements HandshakeVerdict {}

    /// The process belongs to a node that was removed from the cluster.
    record Removed(NodeEntry node) implements HandshakeVerdict {}
}
