package io.capstan.sim.network;

/// Schedules the frames that the network did not drop.
@FunctionalInterface
public interface FrameScheduler {
    /// The frame arrives at this virtual time; the receiver must then call
    /// [SimNetwork#completeDelivery].
    void schedule(long atNanos, FrameInFlight inFlightFrame);
}
