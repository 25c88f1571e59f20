package io.capstan.server.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// A ring buffer with the newest trace points of a node. The host's thread writes it, any thread
/// reads it.
///
/// Holds [#CAPACITY] points; new ones overwrite the oldest. A slow reader misses overwritten
/// points, and nobody waits.
final class TraceBuffer {
    /// A write with three replicas adds about ten points on its leader.
    static final int CAPACITY = 16_384;

    private final AtomicReferenceArray<TracePoint> ring = new AtomicReferenceArray<>(CAPACITY);
    private volatile long writtenCount;

    /// Called only by the host's thread.
    void add(TracePoint point) {
        long at = writtenCount;
        ring.set((int) (at % CAPACITY), point);
        writtenCount = at + 1;
    }

    /// The total number of points added so far.
    long writtenCount() {
        return writtenCount;
    }

    /// The points after the first `from` ones, in order, as far as they are still in the buffer.
    List<TracePoint> since(long from) {
        List<TracePoint> found = new ArrayList<>();
        long end = writtenCount;
        for (long i = Math.max(from, end - CAPACITY); i < end; i++) {
            TracePoint point = ring.get((int) (i % CAPACITY));
            if (point != null) found.add(point);
        }
        return found;
    }

    /// The points of this trace that are still in the buffer, in order.
    List<TracePoint> of(String trace) {
        return since(0).stream().filter(one -> one.trace().id().equals(trace)).toList();
    }
}
