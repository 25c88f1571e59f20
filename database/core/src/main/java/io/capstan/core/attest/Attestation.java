package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.wire.Envelope;

/// The MAC with which `voter` has authenticated its [Statement] for the client. The client computes
/// the statement itself, from its request and the outcome that the router reports.
public record Attestation(RequestId id, NodeId voter, Bytes mac) {
    public Envelope toEnvelope() {
        return Envelope.ofNode(Envelope.ATTESTATION, AttestationCodec.INSTANCE.encode(this));
    }
}
