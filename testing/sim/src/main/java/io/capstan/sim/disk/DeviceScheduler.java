package io.capstan.sim.disk;

/// The part of the world's scheduler that a device needs. Times are the world's, in nanoseconds,
/// not those of any node's clock.
public interface DeviceScheduler {
    long nanos();

    /// Runs the task after this delay, never immediately.
    void after(long nanos, Runnable task);
}
