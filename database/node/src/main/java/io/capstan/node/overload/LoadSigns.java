package io.capstan.node.overload;

import io.capstan.core.id.TableId;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.node.overload.OverloadStatus.Bottleneck;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.StoreWriter;
import java.util.List;

/// Watches a node under load, second by second: which resource is short, and whether tables that
/// are not flooded are in use.
public final class LoadSigns {
    private static final long SLOW_SYNC_NANOS = 25_000_000;

    /// The event loop also reads and writes its sockets, between the turns.
    private static final long BUSY_NANOS_PER_SECOND = 500_000_000;

    private final LogWriter log;
    private final StoreWriter store;
    private final Replicas replicas;
    private Bottleneck bottleneck = Bottleneck.REPLICAS;
    private boolean sawStall;
    private boolean sawSlowSync;
    private long turnNanos;

    private List<TableId> flooded = List.of();
    private boolean sawOtherTable;
    private long appliedOfOthers;

    public LoadSigns(LogWriter log, StoreWriter store, Replicas replicas) {
        this.log = log;
        this.store = store;
        this.replicas = replicas;
    }

    Bottleneck bottleneck() {
        return bottleneck;
    }

    double storeBacklog() {
        return store.storeBacklog();
    }

    void turnTook(long nanos) {
        turnNanos += nanos;
    }

    void requestsWait(long nowNanos) {
        sawStall |= store.level() == Level.STALLED || storeBacklog() > 0;
        sawSlowSync |= log.oldestSyncAgeNanos(nowNanos) > SLOW_SYNC_NANOS;
    }

    void requestEntered(TableId table) {
        if (!flooded.isEmpty()) sawOtherTable |= isOther(table);
    }

    /// Returns whether other tables were used beside flooded ones in this second: by a client of
    /// this node, or by a write to one of its replicas.
    boolean secondEnded(List<TableId> floodedNow) {
        if (sawStall) bottleneck = Bottleneck.STORE;
        else if (turnNanos > BUSY_NANOS_PER_SECOND) bottleneck = Bottleneck.PROCESSOR;
        else bottleneck = sawSlowSync ? Bottleneck.DISK : Bottleneck.REPLICAS;
        boolean isComparable = flooded.equals(floodedNow);
        flooded = floodedNow;
        long applied = flooded.isEmpty() ? 0 : appliedOfOthers();
        boolean othersAreUsed = sawOtherTable || (isComparable && applied != appliedOfOthers);
        appliedOfOthers = applied;
        sawStall = false;
        sawSlowSync = false;
        sawOtherTable = false;
        turnNanos = 0;
        return othersAreUsed && !flooded.isEmpty();
    }

    private long appliedOfOthers() {
        long sum = 0;
        for (ReplicaSlot<?> slot : replicas.all())
            if (isOther(slot.store.descriptor().table())) sum += slot.store.appliedIndex();
        return sum;
    }

    private boolean isOther(TableId table) {
        return !table.equals(TableId.SYSTEM) && !flooded.contains(table);
    }
}
