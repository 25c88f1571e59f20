package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.feed.MergedPosition;
import io.capstan.core.request.Command;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a replica of a leaderless shard remembers for feeds, in memory only: the keys of its latest
/// mutations, and the mutations whose rows may be gone.
///
/// The keys only save a scan of the shard. They are collected from the first poll on, so a table
/// without a feed pays nothing.
final class MergedHistory {

    /// Beyond so many bytes of keys the oldest mutations are forgotten.
    private static final int MAX_BYTES = 2 << 20;

    /// What a key costs besides its bytes.
    private static final int KEY_OVERHEAD = 64;

    private final LinkedHashMap<Dot, List<Bytes>> keys = new LinkedHashMap<>();
    private final DotSet mayBeRemoved;
    private boolean isRead;
    private long bytes;

    /// What an earlier process has removed is not known.
    MergedHistory(DotSet heldAtStart) {
        mayBeRemoved = heldAtStart.copy();
    }

    void startCollecting() {
        isRead = true;
    }

    /// Call it before the merge's mutations count as held.
    void merging(Command.Merge merge, DotSet held) {
        // A comparison ends so. The other replica may have removed deletions before it began.
        if (merge.rows().isEmpty()) mayBeRemoved.addAll(merge.coveredMutations().minus(held));
        if (!isRead || (merge.rows().isEmpty() && merge.mutations().isEmpty())) return;
        List<Bytes> written = merge.rows().stream().map(row -> row.key().compact()).toList();
        long weight = weight(written);
        // Each mutation of a large merge counts with all its keys, and would push out all others.
        if (weight * merge.mutations().size() > MAX_BYTES) return;
        for (List<Dot> dots : List.of(merge.mutations(), merge.coveredMutations().first(1)))
            for (Dot dot : dots)
                if (!held.contains(dot) && keys.put(dot, written) == null) bytes += weight;
        while (bytes > MAX_BYTES) bytes -= weight(keys.pollFirstEntry().getValue());
    }

    private static long weight(List<Bytes> written) {
        long weight = KEY_OVERHEAD;
        for (Bytes key : written) weight += key.length() + KEY_OVERHEAD;
        return weight;
    }

    /// The deleted or expired row is being removed. So are the writes that it had replaced, which a
    /// reader does not miss if it has the deletion.
    void removed(VersionedRow row) {
        for (RowVersion version : row.versions())
            mayBeRemoved.add(
                    version.dot().writer(), new DotSet.Interval(1, version.dot().number()));
    }

    /// Whether the rows of one of these mutations may be gone. The shard's own events have none.
    boolean mayHaveRemoved(DotSet mutations) {
        return MergedPosition.intersection(mutations, mayBeRemoved).intervals().keySet().stream()
                .anyMatch(writer -> !writer.replica().isNone());
    }

    /// The keys that the mutation wrote, and perhaps more; null if they are not known.
    @Nullable List<Bytes> keysOf(Dot dot) {
        return keys.get(dot);
    }

    int size() {
        return keys.size();
    }
}
