package io.capstan.storage.log;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The first record of a batch. The batch is complete only if it is followed by `records` more
/// records whose chained checksum is `chain`.
///
/// - `number`: batches are numbered from 1, without gaps, across segments.
/// - `durable`: all batches up to this number were durable when this batch was written. Damage in
///   those batches is corruption; damage after the last such statement is a torn tail.
/// - `previousChain`: the chain of the batch before, so that a missing batch is detected.
/// - `participants`, `previousParticipants`: which replicas have records in this batch and in the
///   one before, one bit each (see [#bit]). So if a batch is lost, the next one still tells who may
///   have lost data.
record BatchHeader(
        long number,
        long durable,
        int previousChain,
        int chain,
        int records,
        long participants,
        long previousParticipants) {
    static final int VERSION = 1;

    /// The fixed length in bytes.
    static final int LENGTH = 1 + 8 + 8 + 4 + 4 + 4 + 8 + 8;

    /// The bit out of 64 that represents this replica. Other replicas may share it.
    static long bit(long shard, long replica) {
        long mixed = (shard * 0x9e3779b97f4a7c15L ^ replica) * 0xbf58476d1ce4e5b9L;
        return 1L << (mixed >>> 58);
    }

    void write(WireWriter out) {
        out.u8(VERSION).i64(number).i64(durable).i32(previousChain).i32(chain).i32(records);
        out.i64(participants).i64(previousParticipants);
    }

    static BatchHeader read(WireReader in) {
        int version = in.u8();
        if (version != VERSION)
            throw new MalformedDataException("unknown batch version: " + version);
        BatchHeader header =
                new BatchHeader(
                        in.i64(), in.i64(), in.i32(), in.i32(), in.i32(), in.i64(), in.i64());
        if (header.number <= 0 || header.durable < 0 || header.durable >= header.number)
            throw new MalformedDataException(
                    "batch "
                            + header.number
                            + " cannot follow"
                            + " durable batch "
                            + header.durable);
        return header;
    }
}
