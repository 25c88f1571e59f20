package io.capstan.sql.type;

import io.capstan.core.Bytes;

/// The values of `xmin`. A transaction stores one number in all rows that it writes. It computes
/// that alone, so the numbers have no order, and two are equal by a chance of one in 2^31. They fit
/// an `integer`, because some drivers send them as that.
public final class RowVersions {
    /// Lower ones are special in PostgreSQL.
    private static final long FIRST = 3;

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
}
