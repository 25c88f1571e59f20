package io.capstan.sql.type;

import io.capstan.core.Bytes;

/// The values of `xmin`. A transaction stores one number in all rows that it writes. It is the
/// lower half of its `txid_current()`. Most transactions never ask for that, and choose theirs by
/// chance, so two are equal by a chance of one in 2^31. They fit an `integer`, because some drivers
/// send them as that.
public final class RowVersions {
    /// Lower ones are special in PostgreSQL.
    private static final long FIRST = 3;

    private static final long LOWER_HALF = 0xFFFF_FFFFL;

    private RowVersions() {}

    /// The mixing is that of SplitMix64.
    public static long of(long sessionBits, long transactionCount) {
        long bits = sessionBits + transactionCount * 0x9E3779B97F4A7C15L;
        bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return Math.max(FIRST, bits >>> 33);
    }

    /// For a stored row without one. A constant would hide the write of a node that has not yet
    /// learned of the upgrade.
    public static long ofContent(Bytes row) {
        return of(Tids.hash(row), 0);
    }

    /// The first transaction number above `last` that ends in this version.
    public static long numberAbove(long last, long version) {
        return last + 1 + ((version - last - 1) & LOWER_HALF);
    }

    /// The next transaction number that ends in any version. Numbers follow the clock, so that a
    /// restored database does not repeat those that its rows have.
    public static long nextNumber(long last, long unixMicros) {
        long next =
                Math.max(
                        last + 1,
                        (unixMicros >>> 31) << Integer.SIZE | (unixMicros & Integer.MAX_VALUE));
        return (int) next >= FIRST ? next : numberAbove(next, FIRST);
    }

    public static long ofNumber(long transactionNumber) {
        return transactionNumber & LOWER_HALF;
    }
}
