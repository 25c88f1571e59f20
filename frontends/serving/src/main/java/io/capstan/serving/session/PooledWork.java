package io.capstan.serving.session;

/// Work that was given to [ClientConnection#runInPool].
public interface PooledWork {
    /// Once this is true, the caller sees all that the work has written.
    boolean isDone();

    /// Takes the work back if it still waits for a place in the pool.
    boolean withdraw();

    /// Whether the work should fail, because it has been on a reserved thread for long while other
    /// work needs that thread.
    boolean isPreempted();
}
