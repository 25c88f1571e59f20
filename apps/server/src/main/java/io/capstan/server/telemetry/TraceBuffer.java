package io.capstan.server.telemetry;

import java.util.List;

/// The newest [#CAPACITY] trace points of a node. The host's thread writes them, any thread reads
/// them.
final class TraceBuffer {
    /// A write with three replicas adds about ten points on its leader.
    static final int CAPACITY = 16_384;

    private final Ring<TracePoint> ring = new Ring<>(CAPACITY);

    /// Called only by the host's thread.
    void add(TracePoint point) {
        ring.add(point);
    }

    /// The total number of points added so far.
    long writtenCount() {
        return ring.writtenCount();
    }

    /// The points after the first `from` ones, in order, as far as they are still in the buffer.
    Ring.Slice<TracePoint> since(long from) {
        return ring.since(from);
    }

    /// The points of this trace that are still in the buffer, in order.
    List<TracePoint> of(String trace) {
        return since(0).items().stream().filter(one -> one.trace().id().equals(trace)).toList();
    }
}
