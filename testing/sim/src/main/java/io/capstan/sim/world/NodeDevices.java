package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.handshake.LogPosition;
import io.capstan.sim.disk.BadBlock;
import io.capstan.sim.disk.DeviceCompletions;
import io.capstan.sim.disk.DiskProfile;
import io.capstan.sim.disk.SimDisk;
import io.capstan.sim.disk.SimStore;
import io.capstan.sim.disk.StoreProfile;
import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.fault.FaultKind;
import io.capstan.storage.log.LogOptions;
import io.capstan.storage.log.NodeLog;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The disk and the store of one node, which outlive its process.
public final class NodeDevices {
    private final SimDisk disk;
    private final SimStore store;
    private @Nullable BadBlock badBlock;
    private boolean isBadBlockFound;
    private long repairs;
    private boolean slow;
    private boolean full;
    private long slowSyncs;

    NodeDevices(Scheduler scheduler, Randomness random) {
        io.capstan.sim.disk.DeviceScheduler devices =
                new io.capstan.sim.disk.DeviceScheduler() {
                    @Override
                    public long nanos() {
                        return scheduler.nanos();
                    }

                    @Override
                    public void after(long nanos, Runnable task) {
                        scheduler.at(scheduler.nanos() + nanos, task);
                    }
                };
        disk = new SimDisk(DiskProfile.DEFAULT, devices, random.stream("disk"));
        store = new SimStore(StoreProfile.DEFAULT, devices, random.stream("store"));
    }

    public SimDisk disk() {
        return disk;
    }

    /// The store, for comparing replicas.
    public SimStore store() {
        return store;
    }

    void attach(DeviceCompletions completions) {
        disk.attach(completions);
        store.attach(completions);
    }

    boolean isWriting() {
        return disk.pendingSyncs() > 0;
    }

    /// The process crashes. Returns whether any write was lost or torn.
    boolean crash() {
        long before = lostWrites();
        disk.crash();
        store.crash();
        return lostWrites() > before;
    }

    /// Call it while the node is down.
    public FolderCopy copy() {
        FolderCopy copy = new FolderCopy(new TreeMap<>(), new TreeMap<>());
        for (String file : disk.files())
            copy.files().put(file, disk.read(file, 0, (int) disk.size(file)));
        try (KvStore.Cursor all = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
            while (all.next()) copy.rows().put(all.key(), all.value());
        }
        return copy;
    }

    /// The devices durably hold this and nothing else.
    public void restore(FolderCopy copy) {
        disk.replaceAll(copy.files());
        store.replaceAll(copy.rows());
    }

    @Nullable BadBlock badBlock() {
        return badBlock;
    }

    void damage(BadBlock block) {
        badBlock = block;
    }

    void badBlockFound() {
        isBadBlockFound = badBlock != null;
    }

    void repairIfSuspect() {
        if (badBlock == null || !isBadBlockFound) return;
        store.repair(badBlock);
        badBlock = null;
        isBadBlockFound = false;
        repairs++;
    }

    /// Cuts the log until it ends before its saved position, since a smaller loss cannot be
    /// noticed. Returns false, and changes nothing, if no position is saved.
    boolean shortenLog() {
        FolderCopy whole = copy();
        FolderCopy cut = copy();
        for (String segment :
                whole.files().keySet().stream().filter(NodeLog::isSegment).toList().reversed())
            while (cut.files().containsKey(segment)) {
                cut.files()
                        .computeIfPresent(
                                segment,
                                (_, bytes) ->
                                        bytes.length() < 200
                                                ? null
                                                : bytes.slice(0, bytes.length() * 3 / 4));
                disk.replaceAll(cut.files());
                boolean isShorter =
                        new LogPosition(disk)
                                .lossOf(
                                        NodeLog.recover(disk, LogOptions.DEFAULT.withoutReserve())
                                                .log())
                                .isPresent();
                disk.replaceAll(isShorter ? cut.files() : whole.files());
                if (isShorter) return true;
            }
        return false;
    }

    private long lostWrites() {
        return disk.faultCounts().lostUnsyncedBytes()
                + disk.faultCounts().tornSectors()
                + disk.faultCounts().lostMetadata();
    }

    void syncStarted() {
        if (slow) slowSyncs++;
    }

    /// Syncs take this many times as long; 1 is normal.
    void setDiskSlowdown(double factor) {
        slow = factor > 1;
        disk.setSlowdown(factor);
    }

    boolean isSlow() {
        return slow;
    }

    void stallDisk(long untilNanos) {
        disk.stall(untilNanos);
    }

    void stallStore(long untilNanos) {
        store.stall(untilNanos);
    }

    boolean isFull() {
        return full;
    }

    void setFull(boolean now) {
        full = now;
        if (now) disk.fill();
        else disk.freeSpace();
        store.setFull(now);
    }

    /// Adds the faults of these devices that took effect.
    void addFaultCounts(FaultCounts effects) {
        effects.count(FaultKind.SLOW_DISK, slowSyncs);
        effects.count(FaultKind.STALLED_DISK, disk.faultCounts().stalledSyncs());
        effects.count(
                FaultKind.FULL_DISK,
                disk.faultCounts().writesRefusedFull() + store.faultCounts().writesRefusedFull());
        effects.count(FaultKind.FAILED_SYNC, disk.faultCounts().failedSyncs());
        effects.count(FaultKind.STALLED_STORE, store.faultCounts().writesRefusedStalled());
        effects.count(FaultKind.STORE_ROT, repairs);
        effects.count(FaultKind.ROT, disk.faultCounts().corruptReads());
    }
}
