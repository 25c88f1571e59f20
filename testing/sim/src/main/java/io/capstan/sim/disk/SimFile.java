package io.capstan.sim.disk;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One file: its content as the process sees it, and what each sector could be after a crash.
///
/// A sector that differs from the platter is *dirty*. A sync copies nothing when it begins. Only a
/// write to a sector that a pending sync covers saves that sector's older content, so an
/// append-only file costs almost nothing.
final class SimFile {
    static final int SECTOR = 512;

    /// The content of a sector, and when it was written.
    private record SectorVersion(long at, Bytes bytes) {}

    /// A dirty sector: its content on the platter (null: none), and later contents that a pending
    /// sync may still make durable.
    private static final class DirtySector {
        private byte @Nullable [] durableBytes;
        private final List<SectorVersion> pendingVersions = new ArrayList<>();
        private long lastWrite;
    }

    private final TreeMap<Long, DirtySector> dirty = new TreeMap<>();
    private final TreeSet<Long> corruptOffsets = new TreeSet<>();
    private byte[] bytes = new byte[0];
    private int size;

    /// Everything below this offset is durable, and a later durable write of the log may say so.
    /// Corruption there is what the log claims to detect.
    private long detectableBelow;

    /// The size on the platter.
    private int durableSize;

    private boolean sizeLost;

    int size() {
        return size;
    }

    int durableSize() {
        return durableSize;
    }

    void setDurableSize(int now) {
        durableSize = now;
    }

    long detectableBelow() {
        return detectableBelow;
    }

    void detectableBelow(long offset) {
        detectableBelow = Math.max(detectableBelow, Math.min(offset, size));
    }

    // ---- what the process sees --------------------------------------------------------------

    byte[] read(long offset, int length) {
        if (offset >= size) return new byte[0];
        int end = (int) Math.min(size, offset + length);
        byte[] read = Arrays.copyOfRange(bytes, (int) offset, end);
        for (long each : corruptOffsets.subSet(offset, (long) end))
            read[(int) (each - offset)] ^= 0x55;
        return read;
    }

    boolean isCorrupt(long offset, int length) {
        return !corruptOffsets.isEmpty()
                && !corruptOffsets.subSet(offset, offset + length).isEmpty();
    }

    /// `lastSyncBegun`: the position of the latest pending sync, or -1.
    void write(long offset, Bytes data, long now, long lastSyncBegun) {
        int end = (int) (offset + data.length());
        markDirty(Math.min(offset, size), end, now, lastSyncBegun);
        if (end > bytes.length) bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
        data.copyTo(bytes, (int) offset);
        size = Math.max(size, end);
        if (!corruptOffsets.isEmpty()) corruptOffsets.subSet(offset, (long) end).clear();
    }

    void truncate(int to, long now, long lastSyncBegun) {
        if (to >= size) return;
        markDirty(to, size, now, lastSyncBegun);
        Arrays.fill(bytes, to, size, (byte) 0);
        size = to;
        detectableBelow = Math.min(detectableBelow, to);
        corruptOffsets.tailSet((long) to).clear();
    }

    private void markDirty(long from, long until, long now, long lastSyncBegun) {
        for (long sector = from / SECTOR; sector * SECTOR < until; sector++) {
            DirtySector state = dirty.get(sector);
            if (state == null) {
                state = new DirtySector();
                boolean onPlatter = sector * SECTOR < durableSize;
                state.durableBytes = onPlatter ? sectorBytes(sector) : null;
                dirty.put(sector, state);
            } else if (state.lastWrite <= lastSyncBegun) {
                state.pendingVersions.add(
                        new SectorVersion(state.lastWrite, Bytes.wrap(sectorBytes(sector))));
            }
            state.lastWrite = now;
        }
    }

    private byte[] sectorBytes(long sector) {
        int from = (int) (sector * SECTOR);
        byte[] copy = new byte[SECTOR];
        int length = Math.min(SECTOR, bytes.length - from);
        if (length > 0) System.arraycopy(bytes, from, copy, 0, length);
        return copy;
    }

    // ---- what is durable --------------------------------------------------------------------

    /// A sync that began at position `begun` has completed.
    void synced(long begun) {
        dirty.values().removeIf(state -> state.lastWrite <= begun);
        for (DirtySector state : dirty.values()) {
            for (SectorVersion image : state.pendingVersions)
                if (image.at() <= begun) state.durableBytes = image.bytes().toArray();
            state.pendingVersions.removeIf(image -> image.at() <= begun);
        }
    }

    /// The file has this size after the crash; the content of each dirty sector is drawn.
    void crash(int sizeNow, Randomness random, DiskProfile profile, DiskFaultCounts faultCounts) {
        for (Map.Entry<Long, DirtySector> each : dirty.entrySet()) {
            int from = (int) (each.getKey() * SECTOR);
            byte[] now = sectorBytes(each.getKey());
            byte[] after = drawSectorAfterCrash(each.getValue(), now, random, profile, faultCounts);
            if (from + SECTOR > bytes.length) bytes = Arrays.copyOf(bytes, from + SECTOR);
            System.arraycopy(after, 0, bytes, from, SECTOR);
            if (!Arrays.equals(after, now)) faultCounts.countLostBytes(SECTOR);
        }
        dirty.clear();
        if (sizeNow > bytes.length) bytes = Arrays.copyOf(bytes, sizeNow);
        Arrays.fill(bytes, sizeNow, bytes.length, (byte) 0);
        size = sizeNow;
        durableSize = sizeNow;
        detectableBelow = Math.min(detectableBelow, sizeNow);
    }

    private static byte[] drawSectorAfterCrash(
            DirtySector state,
            byte[] now,
            Randomness random,
            DiskProfile profile,
            DiskFaultCounts faultCounts) {
        byte[] old = state.durableBytes == null ? new byte[SECTOR] : state.durableBytes;
        double chance = random.nextDouble();
        if (chance < profile.keepChance()) return now;
        if (chance < profile.keepChance() + profile.tearChance()) {
            faultCounts.countTornSector();
            byte[] torn = old.clone();
            System.arraycopy(now, 0, torn, 0, 1 + random.below(SECTOR - 1));
            return torn;
        }
        if (!state.pendingVersions.isEmpty() && random.nextBoolean())
            return random.pick(state.pendingVersions).bytes().toArray();
        return old;
    }

    /// A sync that began at position `begun` has failed: the data that it covered is not durable,
    /// and a later sync does not make it so unless it is written again.
    void syncFailed(long begun) {
        for (DirtySector state : dirty.values())
            if (state.lastWrite <= begun) state.lastWrite = Long.MAX_VALUE;
    }

    /// Whether a crash has lost a change of the size: then later changes are lost too.
    boolean sizeLost() {
        return sizeLost;
    }

    void sizeLost(boolean lost) {
        sizeLost = lost;
    }

    // ---- rot --------------------------------------------------------------------------------

    void corruptByte(long offset) {
        corruptOffsets.add(offset);
    }

    void repairCorruption() {
        corruptOffsets.clear();
    }
}
