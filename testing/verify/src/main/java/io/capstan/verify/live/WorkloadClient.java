package io.capstan.verify.live;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A client of a run, which does one operation at a time and records it.
interface WorkloadClient extends AutoCloseable {
    /// Runs operations until the run ends.
    void work() throws InterruptedException;

    /// Whether a write of this client succeeds within this time.
    boolean isServedWithin(Duration time) throws InterruptedException;

    /// Reads these keys one after the other at the strongest level. Returns the first key that
    /// cannot be read within this time, if any.
    Optional<String> findUnreadableKey(List<String> keys, Duration time)
            throws InterruptedException;

    @Override
    void close();
}
