package io.capstan.membership.liveness;

import io.capstan.kernel.trace.CoverageMark;

/// The coverage marks of the liveness layer.
public enum LivenessMark implements CoverageMark {
    /// A peer was silent for longer than is likely on its link.
    PEER_SUSPECTED,
    /// A peer was silent for so long that groups act on it.
    PEER_DEAD,
    /// A suspected or dead peer sent a heartbeat again.
    PEER_BACK,
    /// This node receives a peer's heartbeats, but the peer does not receive this node's.
    ONE_WAY_LINK,
    /// A peer restarted with a higher incarnation.
    PEER_RESTARTED,
    /// A heartbeat was older than one already received: delayed, duplicated, or from an earlier
    /// incarnation.
    OLD_HEARTBEAT_IGNORED,
    /// A message came from a node that this one does not know as a peer.
    STRANGER_HEARD,
    /// The state of a peer without a link was taken over from SWIM.
    HEARSAY_BELIEVED,
    /// This node was paused itself and did not count the pause as silence of its peers.
    OWN_PAUSE_FORGIVEN
}
