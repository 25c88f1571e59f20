package io.capstan.node.host;

import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.RowCaches;
import io.capstan.node.replica.StoreWriter;
import io.capstan.node.router.Router;
import io.capstan.storage.log.NodeLog;

/// Collects a host's metrics.
record MetricsBuilder(
        IncomingFrames incoming,
        OutgoingFrames outgoing,
        Router router,
        Replicas replicas,
        NodeLog log,
        StoreWriter store,
        RowCaches rows,
        HostClock clock) {
    HostMetrics build(long turns) {
        long waiting = 0;
        for (ReplicaSlot<?> slot : replicas.all()) waiting += slot.waiting.size();
        return new HostMetrics(
                turns,
                incoming.delivered(),
                outgoing.sent(),
                incoming.waitingFrames(),
                incoming.waitingBytes(),
                router.pending(),
                waiting,
                log.segmentBytes(),
                log.segmentCount(),
                store.unflushedBytes(),
                rows.hits(),
                rows.misses(),
                rows.bytes(),
                replicas.memory().usage(),
                clock.wall(),
                clock.takeBehindMillis(),
                replicas.awaitedRefills());
    }
}
