package io.capstan.replication.log;

import io.capstan.core.time.HybridTime;

/// The time up to which a replica's state is complete: no entry after a certain index gets a
/// timestamp at or below it, and everything up to that index is applied here.
///
/// Two pairs of timestamp and index are stored: one that is usable, and one that will be once more
/// entries are applied. Other pairs are ignored until then.
///
/// Invariant: the usable timestamp never falls.
final class ClosedTimestamp {
    private HybridTime usable = HybridTime.ZERO;
    private HybridTime awaited = HybridTime.ZERO;
    private long awaitedIndex;

    void offer(HybridTime stamp, long index, long applied) {
        if (index <= applied) {
            usable = HybridTime.max(usable, stamp);
        } else if (awaitedIndex <= applied) {
            awaited = stamp;
            awaitedIndex = index;
        }
    }

    void applied(long applied) {
        if (awaitedIndex <= applied) usable = HybridTime.max(usable, awaited);
    }

    boolean covers(HybridTime stamp) {
        return usable.compareTo(stamp) >= 0;
    }

    HybridTime usable() {
        return usable;
    }
}
