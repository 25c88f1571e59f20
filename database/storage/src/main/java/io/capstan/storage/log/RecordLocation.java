package io.capstan.storage.log;

import java.util.HexFormat;

/// The location of a record: segment and offset packed into one number, so that a million entries
/// need only a million longs. 0 means no location, since segments are numbered from 1.
final class RecordLocation {
    private static final int OFFSET_BITS = 32;
    static final long NOWHERE = 0;

    private RecordLocation() {}

    static long of(long segment, long offset) {
        return segment << OFFSET_BITS | offset;
    }

    static long segment(long place) {
        return place >>> OFFSET_BITS;
    }

    static long offset(long place) {
        return place & 0xffffffffL;
    }

    /// The file name of a segment: `log-` and sixteen hexadecimal digits, so that names sort like
    /// the numbers.
    static String segmentFile(long segment) {
        return "log-" + HexFormat.of().toHexDigits(segment);
    }

    /// The number of the segment with this file name; 0 if the name is not that of a segment.
    static long segment(String file) {
        if (!file.matches("log-[0-9a-f]{16}")) return 0;
        long number = Long.parseUnsignedLong(file.substring(4), 16);
        return number > 0 && number < 1L << (63 - OFFSET_BITS) ? number : 0;
    }
}
