package io.capstan.core.wire;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.WriterIncarnation;

/// Encodes a writer incarnation: a replica and its epoch.
enum WriterIncarnationCodec implements Codec<WriterIncarnation> {
    INSTANCE;

    @Override
    public void write(WriterIncarnation value, WireWriter out) {
        out.i64(value.replica().value()).varint(value.epoch());
    }

    @Override
    public WriterIncarnation read(WireReader in) {
        ReplicaId replica = new ReplicaId(in.i64());
        long epoch = in.varint();
        if (epoch == 0) throw new MalformedDataException("the epoch of a writer is 0");
        return new WriterIncarnation(replica, epoch);
    }
}
