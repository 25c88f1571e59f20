package io.capstan.core.wire;

import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// The unit that nodes send each other: a header and all messages of the node's actors for one peer
/// and one priority class. A node sends its frames at the end of each turn.
public record Frame(Header header, List<Envelope> envelopes) {
    public Frame {
        envelopes = List.copyOf(envelopes);
    }

    /// The fields that apply to every message of the frame.
    ///
    /// - `cluster`: the sender's cluster; [ClusterId#UNKNOWN] only in a client's first frame.
    /// - `from`: the node or client endpoint that sends the frame.
    /// - `incarnation`: rises with every start of the sender; frames of older incarnations are
    ///   dropped.
    /// - `hybrid`: the sender's hybrid clock; the receiver's never falls behind it.
    /// - `lamport`: the sender's Lamport clock; only used to order traces across nodes.
    public record Header(
            Network.Priority priority,
            ClusterId cluster,
            NodeId from,
            long incarnation,
            HybridTime hybrid,
            long lamport) {}
}
