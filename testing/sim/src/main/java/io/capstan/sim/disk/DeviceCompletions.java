package io.capstan.sim.disk;

/// Receives the completions of a node's devices.
public interface DeviceCompletions {
    void synced(long ticket);

    void syncFailed(long ticket);

    void flushed(long ticket);
}
