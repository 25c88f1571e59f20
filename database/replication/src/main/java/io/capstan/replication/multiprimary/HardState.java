package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.LatestWritesCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What a replica stores beside its log.
///
/// - `starts`: how often it has started.
/// - `sealedEpoch`: in this epoch of the shard it accepts no more requests; 0 for none.
/// - `completeUntil`: as in [MemberProgress#completeUntil].
/// - `compacted`: the part of the log that may be gone.
record HardState(long starts, long sealedEpoch, HybridTime completeUntil, LogPrefix compacted) {
    static final HardState FIRST = new HardState(0, 0, HybridTime.ZERO, LogPrefix.EMPTY);

    HardState restarted() {
        return new HardState(starts + 1, sealedEpoch, completeUntil, compacted);
    }

    HardState sealedIn(long epoch) {
        return new HardState(starts, epoch, completeUntil, compacted);
    }

    HardState withCompleteUntil(HybridTime time) {
        return new HardState(starts, sealedEpoch, time, compacted);
    }

    HardState withCompacted(LogPrefix prefix) {
        return new HardState(starts, sealedEpoch, completeUntil, prefix);
    }

    Bytes encode() {
        WireWriter out = new WireWriter().varint(starts).varint(sealedEpoch);
        HybridTimeCodec.INSTANCE.write(completeUntil, out);
        compacted.held().write(out.varint(compacted.index()).varint(compacted.bytes()));
        compacted.copied().write(out);
        LatestWritesCodec.INSTANCE.write(compacted.past(), out);
        return out.bytes();
    }

    static HardState decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        HardState decoded =
                new HardState(
                        in.varint(),
                        in.varint(),
                        HybridTimeCodec.INSTANCE.read(in),
                        new LogPrefix(
                                in.varint(),
                                in.varint(),
                                VersionVector.read(in),
                                VersionVector.read(in),
                                LatestWritesCodec.INSTANCE.read(in)));
        in.requireEnd();
        return decoded;
    }
}
