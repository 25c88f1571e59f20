package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// A frame to send to one of the session's contacts. It may get lost.
@SuppressWarnings("deprecation") // its first name is an interface of it
public record OutboundFrame(NodeId to, Bytes frame) implements Outgoing {}
