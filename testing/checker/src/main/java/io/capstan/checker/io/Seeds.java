package io.capstan.checker.io;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// The seeds for which a test compares generated cases with a [PostgresServer].
///
/// The system property `capstan.NAME.seed` names the first. With `capstan.NAME.seconds` they go on
/// for that long; otherwise `capstan.rounds` multiplies their number.
public final class Seeds {
    private Seeds() {}

    public static Iterable<Long> of(String name, int usualCount) {
        long first = Long.getLong("capstan." + name + ".seed", 1);
        Long seconds = Long.getLong("capstan." + name + ".seconds");
        if (seconds == null) {
            long end = first + usualCount * Long.getLong("capstan.rounds", 1);
            return () -> LongStream.range(first, end).iterator();
        }
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return () ->
                LongStream.iterate(first, _ -> System.nanoTime() - endNanos < 0, seed -> seed + 1)
                        .iterator();
    }
}
