package io.capstan.sim.disk;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.Disk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An in-memory disk with random faults. Syncs take time. A crash keeps a random part of what was
/// not synced: of the data sector by sector ([SimFile]), and of the changes of names and sizes
/// ([SimDirectory]).
///
/// The original bytes are kept apart from their corruption, so that it can be repaired. Syncs
/// complete in the order in which they began. Completions are always scheduled on the
/// [DeviceScheduler], never reported from within a call.
public final class SimDisk implements Disk {
    private static final String LOG = "log-";
    private static final int SLOW_SYNC_ONE_IN = 100;

    private record PendingSync(long ticket, SimFile file, long startedAt, long lastWrite) {}

    /// At position `at` it became known that the file is durable up to `size`.
    private record DurableSize(long at, SimFile file, int size) {}

    private final DiskProfile profile;
    private final DeviceScheduler scheduler;
    private final Randomness random;
    private final DiskFaultCounts faultCounts = new DiskFaultCounts();
    private final SimDirectory directory = new SimDirectory();
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();
    private final ArrayDeque<DurableSize> durableSizes = new ArrayDeque<>();
    private @Nullable DeviceCompletions completions;
    private long step;
    private long logWrite;
    private long generation;
    private long used;
    private long capacity;
    private long busyUntil;
    private long stalledUntil;
    private double slowdown = 1;
    private int syncsToFail;
    private long reportedFreeBytes = Long.MAX_VALUE;

    public SimDisk(DiskProfile profile, DeviceScheduler scheduler, Randomness random) {
        this.profile = profile;
        this.scheduler = scheduler;
        this.random = random;
        this.capacity = profile.capacityBytes();
    }

    /// Reports completions to `to` from now on. Pending operations are not reported.
    public void attach(DeviceCompletions to) {
        completions = to;
    }

    // ---- the port ---------------------------------------------------------------------------

    @Override
    public Space space() {
        return new Space(Math.clamp(capacity - used, 0, reportedFreeBytes), capacity);
    }

    @Override
    public List<String> files() {
        return List.copyOf(directory.files().keySet());
    }

    @Override
    public long size(String file) {
        SimFile found = directory.find(file);
        return found == null ? -1 : found.size();
    }

    @Override
    public Bytes read(String file, long offset, int length) {
        SimFile found = directory.find(file);
        if (found == null) return Bytes.EMPTY;
        if (found.isCorrupt(offset, length)) faultCounts.countCorruptRead();
        return Bytes.wrap(found.read(offset, length));
    }

    @Override
    public WriteResult write(String file, long offset, Bytes data) {
        SimFile found = directory.find(file);
        int size = found == null ? 0 : found.size();
        long growth = Math.max(0, offset + data.length() - size);
        if (growth > 0 && used + growth > capacity) {
            faultCounts.countFullWrite();
            return WriteResult.FULL;
        }
        step++;
        if (found == null) found = directory.create(file, step);
        found.write(offset, data, step, lastSyncOf(found));
        if (file.startsWith(LOG)) logWrite = step;
        if (growth > 0) resized(found, growth);
        return WriteResult.DONE;
    }

    @Override
    public void sync(String file, long ticket) {
        SimFile found = directory.find(file);
        step++;
        long now = scheduler.nanos();
        long start = Math.max(now, busyUntil);
        if (stalledUntil > start) {
            faultCounts.countStalledSync();
            start = stalledUntil;
        }
        busyUntil = start + drawSyncNanos();
        pendingSyncs.add(
                new PendingSync(ticket, found == null ? new SimFile() : found, step, logWrite));
        long startGeneration = generation;
        scheduler.after(
                Math.max(1, busyUntil - now),
                () -> {
                    if (startGeneration == generation) completeSync();
                });
    }

    @Override
    public void truncate(String file, long size) {
        SimFile found = directory.find(file);
        if (found == null || size >= found.size()) return;
        step++;
        int gone = found.size() - (int) size;
        found.truncate((int) size, step, lastSyncOf(found));
        resized(found, -gone);
    }

    @Override
    public void delete(String file) {
        SimFile found = directory.find(file);
        if (found == null) return;
        step++;
        used -= found.size();
        directory.delete(file, step);
    }

    @Override
    public void rename(String from, String to) {
        if (directory.find(from) == null) return;
        step++;
        SimFile replaced = directory.find(to);
        if (replaced != null) used -= replaced.size();
        directory.rename(from, to, step);
    }

    private void resized(SimFile file, long growth) {
        used += growth;
        directory.recordResize(file, step);
    }

    private long lastSyncOf(SimFile file) {
        long last = -1;
        for (PendingSync each : pendingSyncs) if (each.file() == file) last = each.startedAt();
        return last;
    }

    private long drawSyncNanos() {
        long nanos = profile.syncNanos() / 2 + random.below(profile.syncNanos());
        if (random.below(SLOW_SYNC_ONE_IN) == 0) nanos *= 10;
        return (long) (nanos * slowdown);
    }

    // ---- durability -------------------------------------------------------------------------

    private void completeSync() {
        PendingSync done = pendingSyncs.remove();
        step++;
        DeviceCompletions to = completions;
        if (syncsToFail > 0) {
            syncsToFail--;
            faultCounts.countFailedSync();
            done.file().syncFailed(done.startedAt());
            if (to != null) to.syncFailed(done.ticket());
            return;
        }
        directory.synced(done.startedAt());
        done.file().synced(done.startedAt());
        recordDurableSize(done);
        if (to != null) to.synced(done.ticket());
    }

    /// The last log write that this sync made durable may record what was durable before it.
    private void recordDurableSize(PendingSync done) {
        while (!durableSizes.isEmpty() && durableSizes.element().at() < done.lastWrite()) {
            DurableSize event = durableSizes.remove();
            event.file().detectableBelow(event.size());
        }
        durableSizes.add(new DurableSize(step, done.file(), done.file().durableSize()));
    }

    // ---- faults -----------------------------------------------------------------------------

    /// The node loses power: a random part of what was not durable is lost.
    public void crash() {
        generation++;
        faultCounts.countPendingSyncs(pendingSyncs.size());
        pendingSyncs.clear();
        step++;
        directory.crash(random, faultCounts);
        used = 0;
        durableSizes.clear();
        for (Map.Entry<String, SimFile> each : directory.files().entrySet()) {
            SimFile file = each.getValue();
            file.crash(file.durableSize(), random, profile, faultCounts);
            used += file.size();
            if (each.getKey().startsWith(LOG))
                durableSizes.add(new DurableSize(step, file, file.size()));
        }
        busyUntil = 0;
    }

    /// The disk is empty, as after its replacement.
    public void wipe() {
        generation++;
        pendingSyncs.clear();
        directory.wipe();
        durableSizes.clear();
        used = 0;
        busyUntil = 0;
    }

    /// The disk durably holds these files and no others.
    public void replaceAll(SortedMap<String, Bytes> files) {
        wipe();
        step++;
        files.forEach((name, content) -> {
            SimFile file = directory.create(name, step);
            file.write(0, content, step, -1);
            resized(file, content.length());
            file.synced(step);
        });
        directory.synced(step);
    }

    /// No sync completes before this moment of the world's time.
    public void stall(long untilNanos) {
        stalledUntil = Math.max(stalledUntil, untilNanos);
        long shift = stalledUntil - scheduler.nanos();
        if (shift <= 0 || pendingSyncs.isEmpty()) return;
        for (int i = 0; i < pendingSyncs.size(); i++) faultCounts.countStalledSync();
        // Pending syncs are delayed too: their completions are cancelled and scheduled again.
        generation++;
        long startGeneration = generation;
        busyUntil = stalledUntil;
        for (int i = 0; i < pendingSyncs.size(); i++) {
            busyUntil += drawSyncNanos();
            scheduler.after(
                    busyUntil - scheduler.nanos(),
                    () -> {
                        if (startGeneration == generation) completeSync();
                    });
        }
    }

    /// Syncs take this many times as long; 1 is normal.
    public void setSlowdown(double factor) {
        slowdown = factor;
    }

    /// From now on the disk is full.
    public void fill() {
        capacity = used;
    }

    /// From now on it reports at most so much free space, and still takes writes.
    public void reportFree(long bytes) {
        reportedFreeBytes = bytes;
    }

    /// The disk has its normal capacity again.
    public void freeSpace() {
        capacity = profile.capacityBytes();
    }

    /// The next `count` syncs fail, and the data that they covered never becomes durable.
    public void failSyncs(int count) {
        syncsToFail = count;
    }

    /// Corrupts up to `count` durable bytes of the log, but only where the log claims to detect it:
    /// where a later durable batch says that they were durable. Returns how many bytes it
    /// corrupted.
    public int corruptBytes(int count) {
        List<SimFile> prone = new ArrayList<>();
        for (Map.Entry<String, SimFile> each : directory.files().entrySet())
            if (each.getKey().startsWith(LOG) && each.getValue().detectableBelow() > 0)
                prone.add(each.getValue());
        if (prone.isEmpty()) return 0;
        for (int i = 0; i < count; i++) {
            SimFile file = random.pick(prone);
            file.corruptByte(random.below(file.detectableBelow()));
        }
        return count;
    }

    /// Restores all corrupted bytes.
    public void repairCorruption() {
        directory.files().values().forEach(SimFile::repairCorruption);
    }

    public DiskFaultCounts faultCounts() {
        return faultCounts;
    }

    /// The number of pending syncs.
    public int pendingSyncs() {
        return pendingSyncs.size();
    }
}
