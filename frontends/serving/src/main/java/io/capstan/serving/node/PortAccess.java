package io.capstan.serving.node;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.RequestPort;
import java.util.function.Consumer;

/// A node's request port, and the way to tell the node as whom a session acts.
///
/// `open` is called with a session's endpoint before its first request, `close` after its last.
public record PortAccess(RequestPort port, Consumer<NodeId> open, Consumer<NodeId> close) {}
