package io.capstan.cql.type;

import io.capstan.core.Bytes;
import java.util.UUID;

/// The fields of UUIDs (RFC 9562), and those of version 1 that stand for a time.
public final class Uuids {
    /// The ticks of 100 ns between 1582-10-15 and 1970-01-01.
    private static final long EPOCH_TICKS = 122_192_928_000_000_000L;

    private static final long TICKS_PER_MILLI = 10_000;

    private Uuids() {}

    public static Bytes of(long high, long low) {
        return Bytes.ofLong(high).concat(Bytes.ofLong(low));
    }

    public static Bytes of(UUID uuid) {
        return of(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    public static String text(Bytes uuid) {
        return new UUID(uuid.longAt(0), uuid.longAt(8)).toString();
    }

    /// Version 4, from random bits.
    public static Bytes random(long high, long low) {
        return of((high & ~0xF000L) | 0x4000, (low >>> 2) | Long.MIN_VALUE);
    }

    public static Bytes atMicros(long micros, long random) {
        return of(high(micros * 10 + EPOCH_TICKS), random >>> 2 | Long.MIN_VALUE);
    }

    public static Bytes firstAt(long millis) {
        return of(high(millis * TICKS_PER_MILLI + EPOCH_TICKS), 0x8080808080808080L);
    }

    public static Bytes lastAt(long millis) {
        return of(high((millis + 1) * TICKS_PER_MILLI + EPOCH_TICKS - 1), 0x7F7F7F7F7F7F7F7FL);
    }

    public static long millis(Bytes uuid) {
        return ticks(uuid.longAt(0)) / TICKS_PER_MILLI - EPOCH_TICKS / TICKS_PER_MILLI;
    }

    static int version(Bytes uuid) {
        return uuid.at(6) >> 4 & 0xF;
    }

    static long ticks(long high) {
        return (high & 0xFFF) << 48 | (high >>> 16 & 0xFFFF) << 32 | high >>> 32;
    }

    static long high(long ticks) {
        return ticks << 32 | (ticks >>> 32 & 0xFFFF) << 16 | 0x1000 | (ticks >>> 48 & 0xFFF);
    }
}
