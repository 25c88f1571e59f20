package io.capstan.console.table;

import io.capstan.core.time.HybridTime;
import java.util.Map;
import java.util.TreeMap;

/// The versions of one key with the times at which its only writer got their acknowledgements, to
/// tell how stale a read was. Its owner limits the number of writes.
public final class AcknowledgedWrites {
    private final TreeMap<HybridTime, Long> nanosByVersion = new TreeMap<>();

    public synchronized void add(HybridTime version, long nanos) {
        nanosByVersion.put(version, nanos);
    }

    /// How long before a read began a newer version than its own had been acknowledged; 0 if none
    /// had.
    public synchronized long stalenessNanos(HybridTime versionRead, long readBeganNanos) {
        Map.Entry<HybridTime, Long> missed = nanosByVersion.higherEntry(versionRead);
        return missed == null ? 0 : Math.max(0, readBeganNanos - missed.getValue());
    }
}
