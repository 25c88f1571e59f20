package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Names the active state generation of a shard, the replica it belongs to, the index of the
/// snapshot that created it (0 if it was built from the log alone), and the epoch in which the
/// replica was created.
record GenerationPointer(
        long generation, ReplicaId replica, long installedIndex, long creationEpoch) {
    Bytes encode() {
        return new WireWriter(32)
                .i64(generation)
                .i64(replica.value())
                .i64(installedIndex)
                .i64(creationEpoch)
                .bytes();
    }

    static GenerationPointer decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new GenerationPointer(in.i64(), new ReplicaId(in.i64()), in.i64(), in.i64());
    }
}
