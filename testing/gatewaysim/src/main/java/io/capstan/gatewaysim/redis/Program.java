package io.capstan.gatewaysim.redis;

/// One use of Redis, with its laws.
interface Program {
    /// Creates what it needs. Faults begin afterwards.
    default void prepare(Runnable done) {
        done.run();
    }

    /// What one client does at a time.
    void step(Runnable done);

    /// The last checks, after all faults and steps have ended.
    void audit(Runnable done);
}
