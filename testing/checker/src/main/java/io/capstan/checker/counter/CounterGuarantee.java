package io.capstan.checker.counter;

/// What a store claims of a counter.
public enum CounterGuarantee {
    /// Each read lies between what was acknowledged and what was attempted, as in Jepsen.
    BOUNDS,
    /// Each final read is the sum of the acknowledged additions and some of unknown outcome, as in
    /// Maelstrom.
    EVENTUAL,
    LINEARIZABLE
}
