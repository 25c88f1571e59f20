package io.capstan.storage.log;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The header of a segment, stored as its second record.
///
/// - `firstBatch`: batches from this number on are in this segment. If an older segment has them
///   too, a recovery had truncated those copies.
/// - `previous`: the segment before this one, 0 for the very first. Files that are not linked this
///   way are not part of the log: their deletion was not durable, or they were truncated.
/// - `lostReplicas`: if the log does not know a replica whose bit (see [BatchHeader#bit]) is set
///   here, corruption may have destroyed all its records. It must not be opened as a new replica.
/// - `replicas`: how many checkpoints follow.
record SegmentHeader(
        long segment, long firstBatch, long previous, long lostReplicas, int replicas) {
    void write(WireWriter out) {
        out.varint(segment).varint(firstBatch).varint(previous).i64(lostReplicas).varint(replicas);
    }

    static SegmentHeader read(WireReader in) {
        long segment = in.varint();
        long firstBatch = in.varint();
        long previous = in.varint();
        long lost = in.i64();
        long replicas = in.varint();
        if (previous >= segment || replicas > Integer.MAX_VALUE)
            throw new MalformedDataException(
                    "segment " + segment + " cannot follow segment " + previous);
        return new SegmentHeader(segment, firstBatch, previous, lost, (int) replicas);
    }
}
