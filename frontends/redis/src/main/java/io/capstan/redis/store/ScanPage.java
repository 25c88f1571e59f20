package io.capstan.redis.store;

import io.capstan.core.Bytes;

/// One call of the `SCAN` family. A cursor is a hash, so a page never ends between equal hashes. A
/// name that is there throughout a scan is returned exactly once.
final class ScanPage {
    private final Bytes prefix;
    private final long cursor;
    private long left;
    private long last = -1;
    private long next;

    ScanPage(Bytes prefix, long cursor, long count) {
        this.prefix = prefix;
        this.cursor = cursor;
        left = Math.max(1, count);
    }

    boolean isBeyondEnd() {
        return cursor >>> 48 != 0;
    }

    Bytes start() {
        return RowKeys.atCursor(prefix, cursor, Bytes.EMPTY);
    }

    boolean takes(Bytes hashed) {
        long hash = RowKeys.cursorOf(prefix, hashed);
        if (left-- <= 0 && hash != last) next = hash;
        last = hash;
        return next == 0;
    }

    long next() {
        return next;
    }
}
