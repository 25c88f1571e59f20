package io.capstan.sim.disk;

import io.capstan.core.Invariant;

/// How a simulated store behaves without faults.
///
/// - `flushNanos`: the mean duration of a flush.
/// - `flushOneIn`: the store flushes by itself after one write in this many, as a real one does
///   when a buffer is full.
/// - `capacityBytes`: the capacity for all rows together.
public record StoreProfile(long flushNanos, int flushOneIn, long capacityBytes) {
    public static final StoreProfile DEFAULT = new StoreProfile(5_000_000, 64, Long.MAX_VALUE);

    public StoreProfile {
        Invariant.check(flushNanos > 0 && flushOneIn > 0, "flush %s", flushNanos, flushOneIn);
    }
}
