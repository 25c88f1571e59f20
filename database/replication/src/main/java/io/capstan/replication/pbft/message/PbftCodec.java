package io.capstan.replication.pbft.message;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes messages. Their bodies are decoded only once the MAC is checked.
public enum PbftCodec implements Codec<PbftMessage> {
    INSTANCE;

    @Override
    public void write(PbftMessage value, WireWriter out) {
        out.bytes(value.body()).bytes(value.mac());
    }

    @Override
    public PbftMessage read(WireReader in) {
        return new PbftMessage(in.bytes(), in.bytes());
    }
}
