package io.capstan.kernel.time;

import io.capstan.core.time.HybridTime;

/// The current time of one turn. It is read after the turn's inputs, so that a pause before the
/// turn cannot make an expired lease look valid.
///
/// - `monotonicNanos`: for timers, leases and failure detectors; never jumps, may drift by
///   `clock.max_drift`; the zero point is arbitrary.
/// - `wall`: for bounds on staleness and for commit wait.
/// - `hybrid`: the node's hybrid clock, after all inputs of this turn.
public record CurrentTime(long monotonicNanos, TimeInterval wall, HybridTime hybrid) {}
