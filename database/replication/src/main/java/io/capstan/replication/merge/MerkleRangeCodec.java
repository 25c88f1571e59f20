package io.capstan.replication.merge;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// A range of a Merkle tree: its last key and its digest.
public enum MerkleRangeCodec implements Codec<MerkleTree.Range> {
    INSTANCE;

    @Override
    public void write(MerkleTree.Range value, WireWriter out) {
        out.bytes(value.endKey()).i64(value.digest());
    }

    @Override
    public MerkleTree.Range read(WireReader in) {
        return new MerkleTree.Range(in.bytes(), in.i64());
    }
}
