package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.VersionedRow;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/// Knows what the rows of the shard depend on: all that their writers had seen, in any shard. A
/// reader inherits that in its session token.
///
/// Example: a session writes `x` in shard 1, then `y` in shard 2, and its token names `x`. Whoever
/// reads `y` gets `x` into their token, so a replica of shard 1 that lacks `x` does not answer
/// them.
///
/// The latest rows are known one by one; all others share one past. So a dependency that a
/// partition has cut off reaches only the readers of its rows.
///
/// Lloyd et al., "Don't Settle for Eventual" (2011), section 4; Terry et al. (1994), section 4.
final class RowDependencies {
    /// The most entries, and words of keys, for single rows. Beyond that the oldest rows join the
    /// shared past, and every reader inherits theirs.
    private static final int MAX_WEIGHT = 1 << 16;

    private static final int ROW_WEIGHT = 8;

    /// `unmet`: the part of `past` that was missing in this shard when the row was written, because
    /// the writer had come from another replica.
    private record RecentRow(LatestWrites past, LatestWrites unmet) {}

    private final PrimaryState state;
    private final DeliveryLog log;

    /// In the order of their last writes.
    private final LinkedHashMap<Bytes, RecentRow> recent = new LinkedHashMap<>();

    private int weight;
    private LatestWrites shared;
    private LatestWrites allUnmet = LatestWrites.NONE;

    RowDependencies(PrimaryState state, DeliveryLog log) {
        this.state = state;
        this.log = log;
        shared = log.hardState().compacted().past();
    }

    void entryAdded(Delivery delivery, VersionVector held, HybridTime completeUntil) {
        if (delivery.past().isEmpty()) return;
        if (delivery.kind() != Delivery.Kind.WRITE) {
            shared = shared.merge(delivery.past());
            return;
        }
        LatestWrites unmet = held.missingOf(delivery.past(), state.shard(), completeUntil);
        allUnmet = allUnmet.merge(unmet);
        for (VersionedRow row : delivery.merge().rows())
            add(row.key().compact(), new RecentRow(delivery.past(), unmet));
        while (weight > MAX_WEIGHT) shareOldest();
    }

    private void add(Bytes key, RecentRow written) {
        RecentRow before = recent.remove(key);
        RecentRow row = written;
        if (before != null) {
            weight -= weightOf(key, before);
            row = new RecentRow(before.past.merge(row.past), before.unmet.merge(row.unmet));
        }
        recent.put(key, row);
        weight += weightOf(key, row);
    }

    private static int weightOf(Bytes key, RecentRow row) {
        return ROW_WEIGHT + key.length() / Long.BYTES + row.past.size();
    }

    private void shareOldest() {
        Map.Entry<Bytes, RecentRow> oldest = recent.pollFirstEntry();
        weight -= weightOf(oldest.getKey(), oldest.getValue());
        shared = shared.merge(oldest.getValue().past);
    }

    /// What the answer to the query depends on.
    LatestWrites pastOf(Query query) {
        return query instanceof Query.Get get
                ? ofKeys(get, RecentRow::past)
                : log.appended().past();
    }

    /// The part of that which may be missing in this shard, and possibly more.
    LatestWrites unmetOf(Query query) {
        return query instanceof Query.Get get
                ? ofKeys(get, RecentRow::unmet)
                : shared.merge(allUnmet);
    }

    private LatestWrites ofKeys(Query.Get get, Function<RecentRow, LatestWrites> part) {
        LatestWrites all = shared;
        for (Bytes key : get.keys()) {
            RecentRow row = recent.get(key);
            if (row != null) all = all.merge(part.apply(row));
        }
        return all;
    }
}
