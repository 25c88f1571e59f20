package io.capstan.core.wire;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;

/// Encodes one message of a frame.
enum EnvelopeCodec implements Codec<Envelope> {
    INSTANCE;

    /// The maximum size of an envelope without its body, in bytes.
    static final int MAX_OVERHEAD = 5 + 3 * 8 + 9 + 25 + 9 + 5;

    @Override
    public void write(Envelope value, WireWriter out) {
        out.varint(value.kind());
        out.i64(value.shard().value()).i64(value.to().value()).i64(value.from().value());
        out.varint(value.epoch());
        TraceContextCodec.INSTANCE.write(value.trace(), out);
        out.varint(value.remainingMillis()).bytes(value.body());
    }

    @Override
    public Envelope read(WireReader in) {
        return new Envelope(
                in.varintAsInt(),
                new ShardId(in.i64()),
                new ReplicaId(in.i64()),
                new ReplicaId(in.i64()),
                in.varint(),
                TraceContextCodec.INSTANCE.read(in),
                in.varint(),
                in.bytes());
    }
}
