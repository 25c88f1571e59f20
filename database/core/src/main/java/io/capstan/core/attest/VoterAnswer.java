package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.keys.Digests;
import io.capstan.core.request.Outcome;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// A replica's answer to the router. `question` is that of its [Statement], and `mac` authenticates
/// the statement for the router. `clientMac` does so for the client at `client`; it is empty, and
/// `client` is [NodeId#NONE], if the client has sent no key.
public record VoterAnswer(
        RequestId id, Bytes question, Outcome outcome, Bytes mac, NodeId client, Bytes clientMac) {
    public Envelope toEnvelope() {
        WireWriter out = new WireWriter(192);
        RequestIdCodec.INSTANCE.write(id, out);
        out.raw(question).bytes(mac).i64(client.value()).bytes(clientMac);
        OutcomeCodec.INSTANCE.write(outcome, out);
        return Envelope.ofNode(Envelope.VOTER_ANSWER, out.take());
    }

    public static VoterAnswer decode(Bytes body) {
        WireReader in = new WireReader(body);
        RequestId id = RequestIdCodec.INSTANCE.read(in);
        Bytes question = in.raw(Digests.BYTES).compact();
        Bytes mac = in.bytes();
        NodeId client = new NodeId(in.i64());
        Bytes clientMac = in.bytes();
        Outcome outcome = OutcomeCodec.INSTANCE.read(in);
        in.requireEnd();
        return new VoterAnswer(id, question, outcome, mac, client, clientMac);
    }
}
