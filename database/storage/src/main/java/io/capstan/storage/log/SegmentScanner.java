package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads one segment from the start or from a given offset, whatever bytes it holds. Every step
/// advances by at least one byte, and nothing is used before its checksum has been verified.
final class SegmentScanner {
    private static final int WINDOW = 32 * Fragment.BLOCK;

    private final Disk disk;
    private final String file;
    private final int window;
    private final Fragment fragment = new Fragment();
    private final ArrayDeque<ScannedRecord> pending = new ArrayDeque<>();
    private final long size;
    private byte[] bytes = new byte[0];
    private long windowStart;
    private long at;
    private int chain;

    SegmentScanner(Disk disk, String file, long from) {
        this(disk, file, from, WINDOW);
    }

    /// `window`: how many bytes are read at once, a multiple of [Fragment#BLOCK].
    SegmentScanner(Disk disk, String file, long from, int window) {
        this.disk = disk;
        this.file = file;
        this.window = window;
        this.size = Math.max(0, disk.size(file));
        this.at = from;
    }

    /// Moves to this offset. Data that is already in memory is not read again.
    void seekTo(long offset) {
        pending.clear();
        at = offset;
    }

    /// The offset after the last item read.
    long position() {
        return at;
    }

    /// The chained checksum of all valid fragments since [#startChain].
    int chain() {
        return chain;
    }

    void startChain(int previous, long batch) {
        chain = fragment.chainChecksum(previous, (int) batch);
    }

    /// The next item, or null at the end.
    @Nullable ScannedRecord next() {
        ScannedRecord waiting = pending.poll();
        if (waiting != null) return waiting;
        if (!skipPadding()) return null;
        int from = (int) (at - windowStart);
        if (!isHeaderValid(from)) return unreadable();
        return switch (bytes[from + 10]) {
            case Fragment.WHOLE -> readWhole(from);
            case Fragment.FIRST -> readFragments(from);
            default -> skipCorrupt(from);
        };
    }

    /// Skips padding up to the next fragment; returns false at the end.
    private boolean skipPadding() {
        while (at < size) {
            int room = Fragment.BLOCK - (int) (at % Fragment.BLOCK);
            if (room <= Fragment.HEADER) {
                at += room;
                continue;
            }
            load();
            if (room >= Fragment.HEADER + BatchHeader.LENGTH || !zeros(room)) return true;
            at += room;
        }
        return false;
    }

    private boolean zeros(int room) {
        int from = (int) (at - windowStart);
        int until = Math.min(from + room, bytes.length);
        for (int i = from; i < until; i++) if (bytes[i] != 0) return false;
        return true;
    }

    private void load() {
        if (at >= windowStart && at < windowStart + bytes.length) return;
        windowStart = at - at % Fragment.BLOCK;
        bytes = disk.read(file, windowStart, window).toArray();
        if (at >= windowStart + bytes.length) bytes = new byte[window];
    }

    private boolean isHeaderValid(int from) {
        if (from + Fragment.HEADER > bytes.length || !isHeaderPlausible(from)) return false;
        int sum = fragment.checksum(bytes, from + 4, Fragment.HEADER - 4);
        return sum == Fragment.intAt(bytes, from);
    }

    private boolean isHeaderPlausible(int from) {
        int room = Fragment.BLOCK - (int) (at % Fragment.BLOCK) - Fragment.HEADER;
        return Fragment.length(bytes, from) <= room
                && LogRecordKind.of(bytes[from + 11]) != null
                && bytes[from + 10] >= Fragment.WHOLE
                && bytes[from + 10] <= Fragment.LAST;
    }

    private boolean isBodyValid(int from) {
        int length = Fragment.length(bytes, from);
        if (from + Fragment.HEADER + length > bytes.length) return false;
        int sum = fragment.checksum(bytes, from + Fragment.HEADER, length);
        return sum == Fragment.intAt(bytes, from + 4);
    }

    private ScannedRecord readWhole(int from) {
        int length = Fragment.length(bytes, from);
        if (!isBodyValid(from)) return skipCorrupt(from);
        ScannedRecord sound =
                validRecord(from, at, Bytes.wrap(bytes, from + Fragment.HEADER, length));
        advance(from);
        return sound;
    }

    /// Reads a record of several fragments. It is corrupt if any of them is.
    private ScannedRecord readFragments(int from) {
        long offset = at;
        ScannedRecord.Corrupt corrupt = corruptRecord(from);
        ScannedRecord.Valid head = validRecord(from, offset, Bytes.EMPTY);
        WireWriter body = new WireWriter();
        boolean intact = true;
        int here = from;
        while (true) {
            boolean fits = isBodyValid(here);
            intact &= fits;
            if (fits)
                body.raw(Bytes.wrap(bytes, here + Fragment.HEADER, Fragment.length(bytes, here)));
            boolean last = bytes[here + 10] == Fragment.LAST;
            advance(here);
            if (last) break;
            if (!skipPadding()) return corrupt;
            here = (int) (at - windowStart);
            if (!isHeaderValid(here)) {
                pending.add(unreadable());
                return corrupt;
            }
            if (!continues(here, head)) return corrupt;
        }
        return intact
                ? new ScannedRecord.Valid(
                        head.kind(),
                        head.batch(),
                        head.count(),
                        head.shard(),
                        head.replica(),
                        offset,
                        body.bytes())
                : corrupt;
    }

    private boolean continues(int from, ScannedRecord.Valid head) {
        return bytes[from + 10] >= Fragment.MIDDLE
                && bytes[from + 11] == head.kind().number()
                && Fragment.intAt(bytes, from + 12) == head.batch()
                && Fragment.intAt(bytes, from + 16) == head.count()
                && Fragment.longAt(bytes, from + 20) == head.shard()
                && Fragment.longAt(bytes, from + 28) == head.replica();
    }

    private ScannedRecord skipCorrupt(int from) {
        ScannedRecord corrupt = corruptRecord(from);
        advance(from);
        return corrupt;
    }

    private void advance(int from) {
        chain = fragment.chainChecksum(chain, Fragment.intAt(bytes, from));
        at = Math.min(size, at + Fragment.HEADER + Fragment.length(bytes, from));
    }

    /// Searches for the next valid header, byte by byte up to the end of the block. The batches
    /// after a corrupt header may hold the information that distinguishes corruption from a torn
    /// tail.
    private ScannedRecord unreadable() {
        ScannedRecord met = new ScannedRecord.Unreadable(at);
        long end = at + Fragment.BLOCK - at % Fragment.BLOCK;
        do at++;
        while (at < end && !isHeaderValid((int) (at - windowStart)));
        return met;
    }

    private ScannedRecord.Valid validRecord(int from, long offset, Bytes body) {
        return new ScannedRecord.Valid(
                kind(from),
                Fragment.intAt(bytes, from + 12),
                Fragment.intAt(bytes, from + 16),
                Fragment.longAt(bytes, from + 20),
                Fragment.longAt(bytes, from + 28),
                offset,
                body);
    }

    private ScannedRecord.Corrupt corruptRecord(int from) {
        return new ScannedRecord.Corrupt(
                kind(from),
                Fragment.intAt(bytes, from + 12),
                Fragment.longAt(bytes, from + 20),
                Fragment.longAt(bytes, from + 28),
                at);
    }

    /// Only for a header that has been verified.
    private LogRecordKind kind(int from) {
        return Objects.requireNonNull(LogRecordKind.of(bytes[from + 11]));
    }
}
