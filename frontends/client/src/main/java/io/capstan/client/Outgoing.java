package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// The name that [OutboundFrame] had at first; programs that use it go on working.
///
/// @deprecated use [OutboundFrame]
@Deprecated
public sealed interface Outgoing permits OutboundFrame {
    NodeId to();

    Bytes frame();
}
