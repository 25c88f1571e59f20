package io.capstan.core.attest;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the body of an envelope of the kind `ATTESTATION`.
public enum AttestationCodec implements Codec<Attestation> {
    INSTANCE;

    @Override
    public void write(Attestation value, WireWriter out) {
        RequestIdCodec.INSTANCE.write(value.id(), out);
        out.i64(value.voter().value()).bytes(value.mac());
    }

    @Override
    public Attestation read(WireReader in) {
        return new Attestation(RequestIdCodec.INSTANCE.read(in), new NodeId(in.i64()), in.bytes());
    }
}
