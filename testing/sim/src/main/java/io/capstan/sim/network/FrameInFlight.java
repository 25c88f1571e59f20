package io.capstan.sim.network;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// A frame on its way.
///
/// - `incarnation`: the only incarnation of the receiver that may receive it, or [#ANY_INCARNATION]
///   for the first copy of a frame. A connection ends with the process at either end. So a
///   restarted process can receive a late frame, but never the second copy of a frame that was sent
///   to an earlier incarnation.
public record FrameInFlight(
        int fromPlace, int toPlace, NodeId from, NodeId to, Bytes frame, long incarnation) {
    static final long ANY_INCARNATION = 0;
}
