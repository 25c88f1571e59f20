package io.capstan.sql.session;

import io.capstan.sql.memory.SqlMemory;

/// Time and randomness for sessions. Many threads call it at once.
public interface Environment {
    long unixMicros();

    /// Also the source of `gen_random_uuid()`, so it should be unpredictable.
    long randomLong();

    void sleep(long millis);

    /// The budget that all sessions share.
    default SqlMemory memory() {
        return SqlMemory.UNLIMITED;
    }
}
