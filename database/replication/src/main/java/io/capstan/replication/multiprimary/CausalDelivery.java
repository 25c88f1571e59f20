package io.capstan.replication.multiprimary;

import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.util.ArrayDeque;
import java.util.Iterator;

/// Appends the writes of other replicas in causal order: each only after all that its origin held
/// when it accepted it. Batches that arrive earlier wait here.
///
/// Birman, Schiper, Stephenson, "Lightweight Causal and Atomic Group Multicast" (1991), section
/// 5.1.
final class CausalDelivery {
    /// Beyond so many waiting batches, or `maxInflightBytes`, the oldest are dropped; [CatchUp]
    /// pulls their writes.
    private static final int MAX_WAITING = 256;

    private final PrimaryState state;
    private final DeliveryLog log;
    private final ArrayDeque<Writes> waiting = new ArrayDeque<>();
    private long waitingBytes;

    CausalDelivery(PrimaryState state, DeliveryLog log) {
        this.state = state;
        this.log = log;
    }

    /// Whether this is a new replica that must begin with a comparison. Logs may still have a value
    /// whose deletion is gone from all rows. If it took that value from a log and the later writes
    /// by a comparison, the value would stay here for ever.
    boolean needsFirstComparison() {
        return log.appended().held().isEmpty() && state.isCatchingUp();
    }

    /// Nothing is accepted from a replica that has left.
    void membersChanged() {
        waiting.clear();
        waitingBytes = 0;
    }

    void received(Writes batch) {
        if (!log.appended().held().covers(batch.requires()))
            state.mark(MultiPrimaryMark.DELIVERY_DELAYED);
        waiting.add(batch);
        waitingBytes += batch.bytes();
        deliverWaiting();
        while (waiting.size() > MAX_WAITING
                || (waiting.size() > 1 && waitingBytes > state.options.maxInflightBytes()))
            waitingBytes -= waiting.remove().bytes();
    }

    void deliverWaiting() {
        if (waiting.isEmpty() || needsFirstComparison()) return;
        int before;
        do {
            before = waiting.size();
            for (Iterator<Writes> each = waiting.iterator(); each.hasNext(); )
                if (deliver(each.next())) each.remove();
        } while (waiting.size() < before);
    }

    /// Returns whether the batch is finished.
    private boolean deliver(Writes batch) {
        if (!log.appended().held().covers(batch.requires())) return false;
        for (Delivery write : batch.writes()) {
            VersionVector.Latest latest = log.appended().held().latest(write.name().origin());
            if (!write.name().time().isAfter(latest.time())) continue;
            // The origin made an announcement in between, or runs on an old copy of its disk.
            if (write.name().number() != latest.number() + 1) break;
            if (log.isFull() || !state.diskLevel.takes(write.merge())) return false;
            log.append(write);
        }
        waitingBytes -= batch.bytes();
        return true;
    }
}
