package io.capstan.sql.session;

/// Time and randomness for sessions. Many threads call it at once.
public interface Environment {
    long unixMicros();

    /// Also the source of `gen_random_uuid()`, so it should be unpredictable.
    long randomLong();

    void sleep(long millis);
}
