package io.capstan.sql.relation;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What one use of a table has asked of the store, for EXPLAIN ANALYZE.
public final class Traffic {
    private final Set<String> shards = new TreeSet<>();
    private long roundTrips;
    private long lists;
    private long entries;

    public void countRoundTrips(int count) {
        roundTrips += count;
    }

    /// Of a vector index.
    public void countLists(int listCount, long entryCount) {
        lists += listCount;
        entries += entryCount;
    }

    public void addShard(String id) {
        shards.add(id);
    }

    /// Empty if nothing was asked.
    public Optional<String> summary() {
        String ofLists = lists == 0 ? "" : "  Lists: " + lists + "  Entries: " + entries;
        return roundTrips == 0
                ? Optional.empty()
                : Optional.of(
                        "Shards: " + shards.size() + "  Round Trips: " + roundTrips + ofLists);
    }
}
