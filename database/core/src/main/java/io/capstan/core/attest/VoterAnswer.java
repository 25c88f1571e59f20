package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.wire.Envelope;

/// A replica's answer to the router. `question` is that of its [Statement], and `mac` authenticates
/// the statement for the router. `clientMac` does so for the client at `client`; it is empty, and
/// `client` is [NodeId#NONE], if the client has sent no key.
public record VoterAnswer(
        RequestId id,
        Bytes question,
        NodeOutcome outcome,
        Bytes mac,
        NodeId client,
        Bytes clientMac) {
    public Envelope toEnvelope() {
        return Envelope.ofNode(Envelope.VOTER_ANSWER, VoterAnswerCodec.INSTANCE.encode(this));
    }
}
