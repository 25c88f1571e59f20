package io.capstan.sim.fault;

import java.util.EnumMap;
import java.util.Map;

/// Counts how often each kind of fault took effect, that is, made a difference to some work in
/// progress.
public final class FaultCounts {
    private final Map<FaultKind, Long> counts = new EnumMap<>(FaultKind.class);

    public void count(FaultKind kind) {
        count(kind, 1);
    }

    public void count(FaultKind kind, long times) {
        if (times > 0) counts.merge(kind, times, Long::sum);
    }

    public long of(FaultKind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    public void add(FaultCounts other) {
        other.counts.forEach((kind, count) -> counts.merge(kind, count, Long::sum));
    }
}
