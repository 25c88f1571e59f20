package io.capstan.storage.log;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.Disk;
import java.nio.ByteBuffer;

/// Reserves disk space with a file. The space is released when the disk is full, so that votes,
/// truncations and deletions can still be written, and reserved again when there is room.
///
/// The file contains random bytes, because compressing file systems use no space for zeros.
final class DiskReserve {
    static final String FILE = "reserve";
    private static final int STEP = 256 << 10;

    /// How many bytes are read to recognize a file of zeros, which earlier versions wrote.
    private static final int SAMPLE = 64;

    private final Disk disk;
    private final int bytes;
    private boolean held;

    DiskReserve(Disk disk, int bytes) {
        this.disk = disk;
        this.bytes = bytes;
    }

    boolean isHeld() {
        return held || bytes == 0;
    }

    /// Reserves the space, either all or nothing.
    boolean acquire() {
        if (isHeld()) return true;
        if (holdsZeros()) disk.delete(FILE);
        Randomness random = new Randomness(bytes);
        for (long at = Math.max(0, disk.size(FILE)); at < bytes; at += STEP) {
            Bytes next = randomBytes(random, (int) Math.min(STEP, bytes - at));
            if (disk.write(FILE, at, next) != Disk.WriteResult.DONE) {
                disk.delete(FILE);
                return false;
            }
        }
        held = true;
        return true;
    }

    private boolean holdsZeros() {
        for (byte each : disk.read(FILE, 0, SAMPLE).toArray()) if (each != 0) return false;
        return disk.size(FILE) > 0;
    }

    private static Bytes randomBytes(Randomness random, int count) {
        long[] words = new long[Math.ceilDiv(count, Long.BYTES)];
        for (int i = 0; i < words.length; i++) words[i] = random.nextLong();
        ByteBuffer out = ByteBuffer.allocate(words.length * Long.BYTES);
        out.asLongBuffer().put(words);
        return Bytes.wrap(out.array(), 0, count);
    }

    /// Releases the space; returns false if none was reserved.
    boolean release() {
        if (!held || bytes == 0) return false;
        disk.delete(FILE);
        held = false;
        return true;
    }
}
