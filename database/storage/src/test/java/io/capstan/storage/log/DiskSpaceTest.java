package io.capstan.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.kernel.port.Disk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

/// The disk space that is kept for votes and deletions.
class DiskSpaceTest {
    private static final int RESERVE = 64 << 10;
    private static final long MIB = 1 << 20;
    private static final LogOptions OPTIONS =
            new LogOptions(48 << 10, 3, RESERVE, 0, 16 << 10, MIB, 100 * MIB);
    private static final long SECOND = 1_000_000_000;

    private final MemoryDisk disk = new MemoryDisk();
    private final FreeSpace space = new FreeSpace(disk, OPTIONS);
    private long nanos;

    private Level level(long freeBytes, long totalBytes, long unflushedBytes, boolean reserved) {
        disk.reported = new Disk.Space(freeBytes, totalBytes);
        nanos += SECOND;
        return space.level(nanos, unflushedBytes, reserved);
    }

    /// A file system that compresses would use no space for zeros.
    @Test
    void theReserveCannotBeCompressed() throws IOException {
        assertThat(new DiskReserve(disk, RESERVE).acquire()).isTrue();
        assertThat(compressed(disk.read(DiskReserve.FILE, 0, RESERVE))).isGreaterThan(RESERVE);
    }

    @Test
    void aReserveOfZerosFromAnEarlierVersionIsReplaced() throws IOException {
        disk.write(DiskReserve.FILE, 0, Bytes.wrap(new byte[RESERVE]));
        assertThat(new DiskReserve(disk, RESERVE).acquire()).isTrue();
        assertThat(compressed(disk.read(DiskReserve.FILE, 0, RESERVE))).isGreaterThan(RESERVE);
    }

    private static int compressed(Bytes bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (DeflaterOutputStream deflating = new DeflaterOutputStream(out)) {
            deflating.write(bytes.toArray());
        }
        return out.size();
    }

    @Test
    void theDiskCountsAsFullWhileCompactionsStillHaveRoom() {
        assertThat(level(101 * MIB, 9_000 * MIB, 0, true)).isEqualTo(Level.NORMAL);
        assertThat(level(99 * MIB, 9_000 * MIB, 0, true)).isEqualTo(Level.FULL);
        assertThat(level(120 * MIB, 9_000 * MIB, 0, true)).isEqualTo(Level.FULL);
        assertThat(level(126 * MIB, 9_000 * MIB, 0, true)).isEqualTo(Level.NORMAL);
    }

    @Test
    void whatTheStoreStillHasToWriteNeedsRoomToo() {
        assertThat(level(120 * MIB, 9_000 * MIB, 30 * MIB, true)).isEqualTo(Level.FULL);
    }

    @Test
    void aSmallDiskKeepsATenth() {
        assertThat(level(17 * MIB, 160 * MIB, 0, true)).isEqualTo(Level.NORMAL);
        assertThat(level(15 * MIB, 160 * MIB, 0, true)).isEqualTo(Level.FULL);
    }

    @Test
    void theRestOfTheReserveIsForVotes() {
        assertThat(level(RESERVE, 160 * MIB, 0, false)).isEqualTo(Level.FULL);
        assertThat(level(RESERVE / 2 - 1, 160 * MIB, 0, false)).isEqualTo(Level.EXHAUSTED);
    }
}
