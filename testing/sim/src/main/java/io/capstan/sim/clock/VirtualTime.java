package io.capstan.sim.clock;

/// The simulated world's own time, which no node can see.
@FunctionalInterface
public interface VirtualTime {
    /// Virtual nanoseconds since the start of the world.
    long nanos();
}
