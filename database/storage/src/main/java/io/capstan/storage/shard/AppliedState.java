package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The applied position of a shard's state. It is stored as a row beside the data and written in
/// the same batch.
///
/// `history` is a digest of all effects since the beginning, in order. Two replicas at the same
/// index have the same digest unless one of them has applied something else.
record AppliedState(long index, long term, HybridTime stamp, long history) {
    static final AppliedState NOTHING = new AppliedState(0, 0, HybridTime.ZERO, 0);

    Bytes encode() {
        return new WireWriter(32).i64(index).i64(term).i64(stamp.value()).i64(history).bytes();
    }

    static AppliedState decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new AppliedState(in.i64(), in.i64(), new HybridTime(in.i64()), in.i64());
    }
}
