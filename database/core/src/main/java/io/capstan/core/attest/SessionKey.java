package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The public key for which replicas authenticate their answers to a client. It precedes the
/// requests of `session`, from the client at `endpoint` to the router, and from there to the
/// voters.
public record SessionKey(ClientId session, NodeId endpoint, Bytes agreementKey) {
    public Envelope toEnvelope() {
        WireWriter out = new WireWriter(48).i64(session.value()).i64(endpoint.value());
        return Envelope.ofNode(Envelope.SESSION_KEY, out.raw(agreementKey).bytes());
    }

    public static SessionKey decode(Bytes body) {
        WireReader in = new WireReader(body);
        SessionKey key =
                new SessionKey(
                        new ClientId(in.i64()),
                        new NodeId(in.i64()),
                        in.raw(PublicKeys.KEY_BYTES).compact());
        in.requireEnd();
        return key;
    }
}
