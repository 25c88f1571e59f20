package io.capstan.node.host;

import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.kernel.actor.ResourcePressure.Resource;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.ReaderJobs;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.StoreWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/// Watches the node's resources (log disk, store, the node itself), and reports each change to
/// every replica.
final class ResourceMonitor implements HostPart {
    /// How often a full or stalled resource is checked again.
    private static final long CHECK_NANOS = 100_000_000L;

    /// How often the store is flushed while the disk is full.
    private static final long FLUSH_NANOS = 30_000_000_000L;

    /// A job reads many blocks, so it may take this many times as long as a sync.
    private static final int SYNCS_PER_READ = 3;

    private final ReaderJobs reads;
    private final long readStallNanos;
    private final LogWriter log;
    private final StoreWriter store;
    private final Replicas replicas;
    private final HostObserver observer;
    private final Map<Resource, Level> levels = new EnumMap<>(Resource.class);
    private long nextCheckNanos = Long.MAX_VALUE;
    private long nextFlushNanos = Long.MIN_VALUE;

    ResourceMonitor(
            LogWriter log,
            StoreWriter store,
            Replicas replicas,
            HostObserver observer,
            ReaderJobs reads,
            Duration stallAfter) {
        this.reads = reads;
        readStallNanos = SYNCS_PER_READ * stallAfter.toNanos();
        this.observer = observer;
        this.log = log;
        this.store = store;
        this.replicas = replicas;
    }

    @Override
    public void run(CurrentTime now) {
        long nowNanos = now.monotonicNanos();
        Level disk = log.level(nowNanos, store.unflushedBytes());
        if (disk == Level.NORMAL && reads.diskWaitNanos(nowNanos) > readStallNanos)
            disk = Level.STALLED;
        boolean well = update(Resource.DISK, disk);
        if (disk.isFull()) freeSpace(nowNanos);
        well &= update(Resource.STORE, store.level());
        nextCheckNanos = well ? Long.MAX_VALUE : nowNanos + CHECK_NANOS;
    }

    /// Flushes the store now and then while the disk is full: the log can delete what the store has
    /// flushed, and compactions remove deleted rows only once the deletions are flushed.
    private void freeSpace(long nowNanos) {
        if (nowNanos < nextFlushNanos || store.unflushedBytes() == 0) return;
        nextFlushNanos = nowNanos + FLUSH_NANOS;
        store.requestFlush();
    }

    /// The node is shutting down: its leaders transfer their leadership, and its replicas no longer
    /// stand for election.
    void stopLeading() {
        update(Resource.NODE, Level.STALLED);
    }

    private boolean update(Resource resource, Level level) {
        Level before = levels.getOrDefault(resource, Level.NORMAL);
        if (before != level) {
            boolean wasFull = isFull();
            levels.put(resource, level);
            if (isFull() != wasFull) observer.diskFullChanged(!wasFull);
            replicas.pressureChanged(new ResourcePressure(resource, level));
        }
        return level == Level.NORMAL;
    }

    boolean isFull() {
        return levels.values().stream().anyMatch(Level::isFull);
    }

    /// Whether the node can write. A store that has found no space refuses writes for some seconds
    /// longer than the log.
    Level diskLevel() {
        Level ofLog = levels.getOrDefault(Resource.DISK, Level.NORMAL);
        return isFull() && !ofLog.isFull() ? Level.FULL : ofLog;
    }

    /// Sends a newly opened replica the resources that are under pressure.
    void sendCurrentState(ReplicaSlot<?> slot) {
        levels.forEach((resource, level) -> {
            if (level != Level.NORMAL)
                slot.actor.offer(
                        new ActorInput.PressureChanged<>(new ResourcePressure(resource, level)));
        });
    }

    @Override
    public long nextTimerNanos() {
        return Math.min(nextCheckNanos, log.nextStallNanos());
    }
}
