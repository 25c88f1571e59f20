package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The MAC with which `voter` has authenticated its [Statement] for the client. The client computes
/// the statement itself, from its request and the outcome that the router reports.
public record Attestation(RequestId id, NodeId voter, Bytes mac) {
    public Envelope toEnvelope() {
        WireWriter out = new WireWriter(48);
        RequestIdCodec.INSTANCE.write(id, out);
        return Envelope.ofNode(Envelope.ATTESTATION, out.i64(voter.value()).bytes(mac).bytes());
    }

    public static Attestation decode(Bytes body) {
        WireReader in = new WireReader(body);
        Attestation attestation =
                new Attestation(RequestIdCodec.INSTANCE.read(in), new NodeId(in.i64()), in.bytes());
        in.requireEnd();
        return attestation;
    }
}
