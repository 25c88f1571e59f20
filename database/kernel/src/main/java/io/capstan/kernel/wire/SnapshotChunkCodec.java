package io.capstan.kernel.wire;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.SnapshotChunk;

/// Encodes a chunk of a shard's snapshot.
public enum SnapshotChunkCodec implements Codec<SnapshotChunk> {
    INSTANCE;

    @Override
    public void write(SnapshotChunk value, WireWriter out) {
        out.varint(value.index()).varint(value.term());
        ShardDescriptorCodec.INSTANCE.write(value.descriptor(), out);
        out.varint(value.number()).bool(value.last()).bytes(value.data());
    }

    @Override
    public SnapshotChunk read(WireReader in) {
        return new SnapshotChunk(
                in.varint(),
                in.varint(),
                ShardDescriptorCodec.INSTANCE.read(in),
                in.varintAsInt(),
                in.bool(),
                in.bytes());
    }
}
