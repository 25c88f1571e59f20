package io.capstan.kernel.port;

import io.capstan.kernel.time.TimeInterval;

/// The node's clocks.
public interface Clock {
    /// Never jumps back; may drift by `clock.max_drift`, and may stop while the machine is
    /// suspended. The zero point is arbitrary.
    long monotonicNanos();

    /// The wall clock with its error bound.
    TimeInterval wall();
}
