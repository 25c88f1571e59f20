package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.Arrays;

/// Builds the batch of the current turn directly in the form that is written to disk, so that each
/// record is encoded once and copied once. It knows its position in the segment, so the location of
/// each record is known when it is added.
final class BatchBuffer {
    private static final int SMALLEST = 512;

    /// A batch begins with room for a little more than the one before it, but no more than this.
    private static final int LARGEST_AT_FIRST = 4 * Fragment.BLOCK;

    private final Fragment fragment = new Fragment();
    private final WireWriter header = new WireWriter(BatchHeader.LENGTH);
    private byte[] bytes = new byte[SMALLEST];
    private int size;
    private long start;
    private int headerAt;
    private long number;
    private int chain;
    private int records;
    private long participants;

    int size() {
        return size;
    }

    int chain() {
        return chain;
    }

    long participants() {
        return participants;
    }

    /// Starts batch `batch` at `offset` of its segment, after a batch with the chain `previous`.
    void begin(long batch, long offset, int previous) {
        bytes = new byte[Math.clamp(size + size / 8L, SMALLEST, LARGEST_AT_FIRST)];
        size = 0;
        start = offset;
        number = batch;
        records = 0;
        participants = 0;
        chain = fragment.chainChecksum(previous, (int) batch);
        if (roomInBlock() < Fragment.HEADER + BatchHeader.LENGTH) pad();
        headerAt = size;
        grow(Fragment.HEADER + BatchHeader.LENGTH);
        size += Fragment.HEADER + BatchHeader.LENGTH;
    }

    /// Adds a record; returns its offset in the segment.
    long add(LogRecordKind kind, long shard, long replica, int count, Bytes body) {
        if (roomInBlock() <= Fragment.HEADER) pad();
        // One step, instead of several doublings for a large body.
        grow(body.length() + Fragment.HEADER * (1 + body.length() / (Fragment.BLOCK / 2)));
        long offset = start + size;
        int done = 0;
        boolean last;
        do {
            if (roomInBlock() <= Fragment.HEADER) pad();
            int length = Math.min(body.length() - done, roomInBlock() - Fragment.HEADER);
            last = done + length == body.length();
            grow(Fragment.HEADER + length);
            body.slice(done, done + length).copyTo(bytes, size + Fragment.HEADER);
            int sum =
                    fragment.writeHeader(
                            bytes,
                            size,
                            length,
                            Fragment.part(done == 0, last),
                            kind,
                            (int) number,
                            count,
                            shard,
                            replica);
            chain = fragment.chainChecksum(chain, sum);
            size += Fragment.HEADER + length;
            done += length;
        } while (!last);
        records++;
        participants |= BatchHeader.bit(shard, replica);
        return offset;
    }

    /// Writes the header and returns the bytes, which must not change until the next [#begin].
    Bytes finish(long durable, int previousChain, long previousParticipants) {
        header.clear();
        new BatchHeader(
                        number,
                        durable,
                        previousChain,
                        chain,
                        records,
                        participants,
                        previousParticipants)
                .write(header);
        header.view(0).copyTo(bytes, headerAt + Fragment.HEADER);
        fragment.writeHeader(
                bytes,
                headerAt,
                BatchHeader.LENGTH,
                Fragment.WHOLE,
                LogRecordKind.BATCH,
                (int) number,
                0,
                0,
                0);
        return Bytes.wrap(bytes, 0, size);
    }

    private int roomInBlock() {
        return Fragment.BLOCK - (int) ((start + size) % Fragment.BLOCK);
    }

    private void pad() {
        int room = roomInBlock();
        grow(room);
        size += room;
    }

    private void grow(int more) {
        if (bytes.length - size < more)
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
}
