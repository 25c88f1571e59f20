package io.capstan.core.consistency;

import io.capstan.core.Invariant;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Records what a session has seen, so that later reads include it.
///
/// - `seen`: the session has read and written nothing newer than this hybrid time.
/// - `dropped`: the newest time of all positions that were dropped to save space; [HybridTime#ZERO]
///   if none was dropped. Never after `seen`.
/// - `positions`: the positions of up to [#MAX_POSITIONS] shards.
///
/// A replica satisfies the token if it has passed the position of its shard, or if it has
/// everything up to the time. Dropping a position may make a read slower, but never makes its
/// answer older.
public record SessionToken(
        HybridTime seen, HybridTime dropped, SortedMap<ShardId, ReadPosition> positions) {
    /// The most shards in a token; beyond that the position of the lowest shard id is dropped.
    public static final int MAX_POSITIONS = 64;

    /// The most writer incarnations in a token, over all shards; beyond that the position of the
    /// lowest shard id that names any is dropped.
    public static final int MAX_WRITERS = 256;

    public static final SessionToken NONE = new SessionToken(HybridTime.ZERO, new TreeMap<>());

    public SessionToken {
        Invariant.check(
                positions.size() <= MAX_POSITIONS,
                "%s positions in a token, the most are %s",
                positions.size(),
                MAX_POSITIONS);
        Invariant.check(!dropped.isAfter(seen), "dropped %s after %s", dropped, seen);
        positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
    }

    /// A token without dropped positions.
    public SessionToken(HybridTime seen, SortedMap<ShardId, ReadPosition> positions) {
        this(seen, HybridTime.ZERO, positions);
    }

    /// The token after an answer from `shard` at position `reached`, with a value or write stamped
    /// `stamp`.
    public SessionToken advance(ShardId shard, ReadPosition reached, HybridTime stamp) {
        HybridTime newest = HybridTime.max(seen, stamp);
        if (!(reached.position() instanceof Position.LogIndex))
            newest = HybridTime.max(newest, reached.time());
        ShardId place = placeOf(shard, reached);
        if (reached.equals(positions.get(place)))
            return newest.equals(seen) ? this : new SessionToken(newest, dropped, positions);
        TreeMap<ShardId, ReadPosition> next = new TreeMap<>(positions);
        next.merge(place, reached, ReadPosition::max);
        HybridTime gone = dropped;
        while (next.size() > MAX_POSITIONS)
            gone = HybridTime.max(gone, drop(next, firstToDrop(next)));
        while (writers(next) > MAX_WRITERS)
            gone = HybridTime.max(gone, drop(next, firstWithWriters(next)));
        return new SessionToken(HybridTime.max(newest, gone), gone, next);
    }

    /// A causal past spans shards, so a token has only one: under the first shard that gave one.
    private ShardId placeOf(ShardId shard, ReadPosition reached) {
        if (reached.position() instanceof Position.CausalPast)
            for (var each : positions.entrySet())
                if (each.getValue().position() instanceof Position.CausalPast) return each.getKey();
        return shard;
    }

    /// A causal past stays: a time could replace it only while all replicas are up.
    private static ShardId firstToDrop(TreeMap<ShardId, ReadPosition> positions) {
        ShardId first = positions.firstKey();
        return positions.firstEntry().getValue().position() instanceof Position.CausalPast
                ? positions.tailMap(first, false).firstKey()
                : first;
    }

    private static int writers(SortedMap<ShardId, ReadPosition> positions) {
        int origins = 0;
        for (ReadPosition each : positions.values()) origins += writers(each);
        return origins;
    }

    private static int writers(ReadPosition reached) {
        return reached.position() instanceof Position.SeenEvents(var seen)
                ? seen.counts().size()
                : 0;
    }

    private static ShardId firstWithWriters(SortedMap<ShardId, ReadPosition> positions) {
        for (var each : positions.entrySet())
            if (writers(each.getValue()) > 0) return each.getKey();
        throw Invariant.violation("no origins in %s", positions);
    }

    private static HybridTime drop(TreeMap<ShardId, ReadPosition> positions, ShardId shard) {
        ReadPosition gone = positions.remove(shard);
        return gone == null ? HybridTime.ZERO : gone.time();
    }

    /// The token after an answer that did not tell all the shards it came from: of those the
    /// session has seen what they had by this time.
    public SessionToken coveringAll(HybridTime time) {
        return new SessionToken(
                HybridTime.max(seen, time), HybridTime.max(dropped, time), positions);
    }

    /// Combines two tokens.
    public SessionToken merge(SessionToken other) {
        HybridTime gone = HybridTime.max(dropped, other.dropped);
        SessionToken both = new SessionToken(HybridTime.max(seen, other.seen), gone, positions);
        for (var position : other.positions.entrySet())
            both = both.advance(position.getKey(), position.getValue(), HybridTime.ZERO);
        return both;
    }

    /// The newest time in the token.
    public HybridTime latestTime() {
        HybridTime newest = seen;
        for (ReadPosition each : positions.values()) newest = HybridTime.max(newest, each.time());
        return newest;
    }

    public boolean isNone() {
        return seen.equals(HybridTime.ZERO) && positions.isEmpty();
    }
}
