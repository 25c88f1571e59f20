package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.wire.Envelope;

/// The public key for which the replicas of `table` authenticate their answers to `session`. It
/// precedes the requests, from the client at `endpoint` to the router, and from there to the
/// voters.
public record SessionKey(ClientId session, NodeId endpoint, TableId table, Bytes agreementKey) {
    public Envelope toEnvelope() {
        return Envelope.ofNode(Envelope.SESSION_KEY, SessionKeyCodec.INSTANCE.encode(this));
    }
}
