package io.capstan.sim.cache;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A key with one writer, whose puts and deletions have rising numbers. A value names its put.
final class NumberedKey {
    final TableId table;
    final Bytes key;
    final int writer;

    /// Whether a row may vanish without a loss of the whole shard.
    final boolean isEvictable;

    /// The last write that was begun, and the last deletion.
    long issued;

    long lastDeletion;

    /// When the last acknowledged write began, and how often nodes had started by then.
    long acknowledgedBeginNanos;

    int startsAtAcknowledgement;
    long acknowledged;

    /// From each time on, no linearizable read may find a put below that number.
    private final NavigableMap<Long, Long> floors = new TreeMap<>();

    /// The same for each session's reads at `causal`.
    private final Map<Integer, Long> sessionFloors = new TreeMap<>();

    NumberedKey(TableId table, Bytes key, int writer, boolean isEvictable) {
        this.table = table;
        this.key = key;
        this.writer = writer;
        this.isEvictable = isEvictable;
    }

    long floorAt(long nanos) {
        Map.Entry<Long, Long> floor = floors.floorEntry(nanos);
        return floor == null ? 0 : floor.getValue();
    }

    void raiseFloor(long nowNanos, long number) {
        if (number > floorAt(nowNanos)) floors.put(nowNanos, number);
    }

    long floorOf(int session) {
        return sessionFloors.getOrDefault(session, 0L);
    }

    void raiseFloorOf(int session, long number) {
        sessionFloors.merge(session, number, Math::max);
    }
}
