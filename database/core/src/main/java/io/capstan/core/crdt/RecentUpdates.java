package io.capstan.core.crdt;

import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The updates that a row remembers, so that a retry takes effect once.
///
/// A coordinator that has seen an update does not apply it again: it finds the record, or knows
/// that it may have forgotten it. Coordinators that have not heard of each other both apply it.
/// When their states meet, the record has two copies, and [CrdtState] counts one.
///
/// A record goes when all its copies must have arrived. If a replica is away, that is never known,
/// so beyond the limits the records go that are least likely to have another copy.
final class RecentUpdates {
    /// A client that waits longer between two updates may have tried another coordinator.
    private static final int SERIES_PAUSE_MILLIS = 100;

    final NavigableMap<RequestId, UpdateRecord> records = new TreeMap<>();

    /// Of updates that began until then, some were forgotten although a retry could still come.
    long forgottenUntilMillis;

    void join(RecentUpdates other) {
        other.records.forEach((id, record) -> records.merge(id, record, UpdateRecord::join));
        forgottenUntilMillis = Math.max(forgottenUntilMillis, other.forgottenUntilMillis);
    }

    /// Whether an update without a record may have been applied all the same. A client sends its
    /// updates of a row one after the other, so it no longer waits for one that has a successor.
    boolean mayHaveForgotten(RequestId id, long startMillis) {
        RequestId later = records.higherKey(id);
        return startMillis <= forgottenUntilMillis
                || (later != null && later.client().equals(id.client()));
    }

    /// A client's newest record stands for its earlier ones, so it stays as long as any of them.
    void add(
            RequestId id,
            Dot dot,
            SortedMap<Place, UpdateRecord.Increment> increments,
            int steps,
            long millis,
            long keepUntilMillis) {
        int pause = UpdateRecord.NO_NEIGHBOUR;
        long keepUntil = keepUntilMillis;
        Map.Entry<RequestId, UpdateRecord> previous = records.lowerEntry(id);
        if (previous != null && previous.getKey().client().equals(id.client())) {
            UpdateRecord before = previous.getValue();
            keepUntil = Math.max(keepUntil, before.keepUntilMillis());
            if (before.copies().first().writer().equals(dot.writer())) {
                pause = Math.clamp(millis - before.millis(), 0, UpdateRecord.NO_NEIGHBOUR - 1);
                records.put(previous.getKey(), before.followedAfter(pause));
            }
        }
        records.put(
                id,
                new UpdateRecord(
                        new TreeSet<>(List.of(dot)),
                        increments,
                        steps,
                        millis,
                        keepUntil,
                        pause,
                        UpdateRecord.NO_NEIGHBOUR));
    }

    /// Forgets records until the limits hold, but not that of `newest`.
    void trim(RequestId newest) {
        List<Map.Entry<RequestId, UpdateRecord>> series = new ArrayList<>();
        List<Map.Entry<RequestId, UpdateRecord>> others = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<RequestId, UpdateRecord> each : records.entrySet()) {
            bytes += each.getValue().weight();
            if (!each.getKey().equals(newest))
                (each.getValue().suspicion() < SERIES_PAUSE_MILLIS ? series : others)
                        .add(Map.entry(each.getKey(), each.getValue()));
        }
        int surplus = series.size() - CrdtLimits.MAX_REMEMBERED_OF_SERIES;
        if (surplus <= 0 && fits(bytes)) return;
        Comparator<UpdateRecord> byAge = Comparator.comparingLong(UpdateRecord::millis);
        series.sort(Map.Entry.comparingByValue(byAge));
        others.sort(
                Map.Entry.comparingByValue(
                        Comparator.comparingInt(UpdateRecord::suspicion).thenComparing(byAge)));
        series.addAll(others);
        for (Map.Entry<RequestId, UpdateRecord> each : series) {
            if (surplus-- <= 0 && fits(bytes)) return;
            bytes -= each.getValue().weight();
            records.remove(each.getKey());
            if (each.getValue().pauseAfter() == UpdateRecord.NO_NEIGHBOUR)
                forgottenUntilMillis = Math.max(forgottenUntilMillis, each.getValue().millis());
        }
    }

    private boolean fits(long bytes) {
        return records.size() <= CrdtLimits.MAX_REMEMBERED
                && bytes <= CrdtLimits.MAX_REMEMBERED_BYTES;
    }
}
