package io.capstan.core.attest;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the body of an envelope of the kind `VOTER_ANSWER`.
public enum VoterAnswerCodec implements Codec<VoterAnswer> {
    INSTANCE;

    @Override
    public void write(VoterAnswer value, WireWriter out) {
        RequestIdCodec.INSTANCE.write(value.id(), out);
        OutcomeCodec.INSTANCE.write(value.outcome(), out.bytes(value.question()));
        out.bytes(value.mac()).i64(value.client().value()).bytes(value.clientMac());
    }

    @Override
    public VoterAnswer read(WireReader in) {
        return new VoterAnswer(
                RequestIdCodec.INSTANCE.read(in),
                in.bytes().compact(),
                OutcomeCodec.INSTANCE.read(in),
                in.bytes(),
                new NodeId(in.i64()),
                in.bytes());
    }
}
