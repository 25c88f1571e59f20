package io.capstan.server.postgres;

import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.session.Environment;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The machine's clock and unpredictable random numbers, for SQL functions.
final class SystemEnvironment implements Environment {
    private final SecureRandom random = new SecureRandom();
    private final SqlMemory memory;

    SystemEnvironment(SqlMemory memory) {
        this.memory = memory;
    }

    @Override
    public SqlMemory memory() {
        return memory;
    }

    @Override
    public long unixMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
