package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;

/// The progress of a snapshot installation. It is written together with each chunk's rows, so it
/// always matches them exactly.
///
/// `number` is the last chunk installed, and `resumeAt` the key (within a generation) where the
/// next one starts. Chunks of two senders can be combined only if they meet at that key.
record InstallProgress(
        long generation, long index, long term, long epoch, int number, Bytes resumeAt) {
    static Optional<InstallProgress> of(KvStore.View view, ShardId shard) {
        return view.get(key(shard)).map(InstallProgress::decode);
    }

    static Bytes key(ShardId shard) {
        return StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.INSTALL);
    }

    Bytes encode() {
        return new WireWriter(64)
                .i64(generation)
                .i64(index)
                .i64(term)
                .i64(epoch)
                .i32(number)
                .bytes(resumeAt)
                .bytes();
    }

    private static InstallProgress decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new InstallProgress(in.i64(), in.i64(), in.i64(), in.i64(), in.i32(), in.bytes());
    }
}
