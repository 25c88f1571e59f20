package io.capstan.node.host;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.Disk;
import io.capstan.node.handshake.BackgroundFile;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.StoreWriter;
import java.util.ArrayList;
import java.util.List;

/// The file `closed-times`, by which a side that restarts during a cut can still read its snapshot.
/// A replica learns its closed time from a leader, and would forget it.
///
/// Each time is saved with an applied index, and counts only once the replica has applied that
/// much. So if the store or the file has lost its last writes, the side refuses and nothing is
/// wrong.
final class SavedClosedTimes {
    static final long TICKET = -8;

    private record Closed(ShardId shard, ReplicaId replica, HybridTime time, long index) {}

    private final BackgroundFile file;
    private final StoreWriter store;
    private List<Closed> saved = new ArrayList<>();

    SavedClosedTimes(Disk disk, StoreWriter store) {
        this.store = store;
        file = new BackgroundFile(disk, "closed-times", TICKET);
        WireReader in = file.read().orElse(null);
        while (in != null && in.remaining() > 0)
            saved.add(
                    new Closed(
                            new ShardId(in.i64()),
                            new ReplicaId(in.i64()),
                            new HybridTime(in.i64()),
                            in.i64()));
    }

    boolean isEmpty() {
        return saved.isEmpty();
    }

    /// Call it once the replicas are open.
    void restore(Iterable<ReplicaSlot<?>> slots) {
        for (Closed closed : saved)
            for (ReplicaSlot<?> slot : slots)
                if (slot.shard().equals(closed.shard()) && slot.replica().equals(closed.replica()))
                    slot.protocol().recallClosedTime(closed.time(), closed.index());
    }

    /// Replaces the content by the times of these replicas. The last applied entry can be later
    /// than the leader's last closed time, and a restarted replica forgets its time too.
    void save(List<ReplicaSlot<?>> slots, long nowNanos) {
        List<Closed> present = new ArrayList<>();
        for (ReplicaSlot<?> slot : slots)
            present.add(
                    new Closed(
                            slot.shard(),
                            slot.replica(),
                            HybridTime.max(slot.protocol().closedTime(), slot.store.appliedStamp()),
                            slot.store.appliedIndex()));
        if (present.equals(saved)) return;
        saved = present;
        if (!present.isEmpty()) store.requestFlush();
        file.changed(nowNanos);
    }

    void writeIfDue(long nowNanos) {
        file.writeIfDue(
                nowNanos,
                out -> {
                    for (Closed each : saved)
                        out.i64(each.shard().value())
                                .i64(each.replica().value())
                                .i64(each.time().value())
                                .i64(each.index());
                });
    }

    void synced() {
        file.synced();
    }
}
