package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.wire.LeaderHint;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The hints that a session has received, by table and routing key.
///
/// Invariant: the ranges of a table do not overlap. A hint replaces all that it overlaps: after a
/// split of `[a, z)`, one for `[a, m)` leaves `[m, z)` unknown until a request goes there.
final class KnownLeaders {
    /// Beyond it the oldest hint is forgotten, which costs its range one forwarded request.
    static final int MAX_HINTS = 8_192;

    private record TableHints(Partitioning partitioning, TreeMap<Bytes, LeaderHint> byStart) {}

    private final Map<TableId, TableHints> tables = new LinkedHashMap<>();
    private final LinkedHashSet<LeaderHint> byAge = new LinkedHashSet<>();

    @Nullable LeaderHint find(TableId table, Bytes key) {
        TableHints hints = tables.get(table);
        return hints == null ? null : containing(hints, hints.partitioning.routingKey(key));
    }

    private static @Nullable LeaderHint containing(TableHints hints, Bytes routingKey) {
        Map.Entry<Bytes, LeaderHint> floor = hints.byStart.floorEntry(routingKey);
        return floor != null && floor.getValue().range().contains(routingKey)
                ? floor.getValue()
                : null;
    }

    void add(LeaderHint hint) {
        if (byAge.contains(hint)) return;
        overlapping(hint).forEach(this::forget);
        if (byAge.size() == MAX_HINTS) forget(byAge.getFirst());
        byAge.add(hint);
        tables.computeIfAbsent(
                        hint.table(),
                        unused -> new TableHints(hint.partitioning(), new TreeMap<>()))
                .byStart
                .put(hint.range().from(), hint);
    }

    private List<LeaderHint> overlapping(LeaderHint hint) {
        TableHints hints = tables.get(hint.table());
        if (hints == null) return List.of();
        KeyRange range = hint.range();
        LeaderHint first = containing(hints, range.from());
        Bytes start = first == null ? range.from() : first.range().from();
        return List.copyOf(
                range.until().isEmpty()
                        ? hints.byStart.tailMap(start).values()
                        : hints.byStart.subMap(start, range.until()).values());
    }

    /// No effect if another hint has replaced it.
    void forget(LeaderHint hint) {
        TableHints hints = tables.get(hint.table());
        if (hints == null || !byAge.remove(hint)) return;
        hints.byStart.remove(hint.range().from());
        if (hints.byStart.isEmpty()) tables.remove(hint.table());
    }

    void forgetLeader(NodeId node) {
        byAge.stream().filter(hint -> hint.leader().equals(node)).toList().forEach(this::forget);
    }
}
