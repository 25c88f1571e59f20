package io.capstan.core.crdt;

import io.capstan.core.id.RequestId;
import io.capstan.core.time.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The updates that a row remembers, so that a retry takes effect once.
///
/// A coordinator that has seen an update does not apply it again. Coordinators that have not heard
/// of each other both apply it. When their states meet, the record has two copies, and [CrdtState]
/// counts one.
///
/// Invariant: a record stays while another copy can exist. It goes when all copies must have
/// arrived, or when it is *confirmed*: a later update of its client says that it was sent once.
///
/// Example: a client sends updates 1 to 900 while a replica is away, and must retry number 400.
/// Number 400 says "none retried", number 900 "none after 400". The row needs only these two.
final class RecentUpdates {
    final NavigableMap<RequestId, UpdateRecord> records = new TreeMap<>();

    /// The events of duplicated updates that are forgotten. A removal must have seen them: if it
    /// had seen one copy only, nothing would tell it to remove the other.
    VectorClock forgottenCopies = VectorClock.EMPTY;

    void join(RecentUpdates other) {
        other.records.forEach((id, record) -> records.merge(id, record, UpdateRecord::join));
        forgottenCopies = forgottenCopies.merge(other.forgottenCopies);
    }

    /// Whether an update without a record may have been applied all the same. A client sends its
    /// updates of a row one after the other, so it no longer waits for one that has a successor.
    boolean hasSuccessor(RequestId id) {
        RequestId later = records.higherKey(id);
        return later != null && later.client().equals(id.client());
    }

    /// A client's newest record stands for its earlier ones, so it stays as long as any of them.
    void add(RequestId id, UpdateRecord record) {
        Map.Entry<RequestId, UpdateRecord> previous = records.lowerEntry(id);
        if (previous != null && previous.getKey().client().equals(id.client()))
            records.put(id, record.keptUntil(previous.getValue().keepUntilMillis()));
        else records.put(id, record);
    }

    /// Whether this update may be added. One that confirms its predecessor takes its place.
    boolean hasRoomFor(RequestId id, long lastRetried, Horizon horizon) {
        if (records.size() < CrdtLimits.MAX_OPEN_UPDATES) return true;
        Map.Entry<RequestId, UpdateRecord> previous = records.lowerEntry(id);
        if (previous != null
                && previous.getKey().client().equals(id.client())
                && isConfirmed(previous, lastRetried)) return true;
        long open =
                records.values().stream()
                        .filter(record -> !horizon.isComplete(record.keepUntilMillis()))
                        .count();
        return open - confirmed().size() < CrdtLimits.MAX_OPEN_UPDATES;
    }

    /// A duplicated update stays until its correction is settled: another coordinator may be
    /// correcting it too, and only the record shows that.
    void forget(Horizon horizon, Predicate<UpdateRecord> isCountedRight) {
        for (Iterator<UpdateRecord> all = records.values().iterator(); all.hasNext(); ) {
            UpdateRecord record = all.next();
            if (!horizon.isComplete(record.keepUntilMillis())) continue;
            if (record.isDuplicated()) {
                if (!horizon.isSettled(record.keepUntilMillis()) || !isCountedRight.test(record))
                    continue;
                forgottenCopies = forgottenCopies.merge(record.events());
            }
            all.remove();
        }
        confirmed().reversed().stream()
                .skip(CrdtLimits.MAX_CONFIRMED_UPDATES)
                .forEach(each -> records.remove(each.getKey()));
    }

    /// The oldest come first.
    private List<Map.Entry<RequestId, UpdateRecord>> confirmed() {
        List<Map.Entry<RequestId, UpdateRecord>> confirmed = new ArrayList<>();
        RequestId later = null;
        long lastRetried = UpdateRetries.UNKNOWN;
        for (Map.Entry<RequestId, UpdateRecord> each : records.descendingMap().entrySet()) {
            if (later == null || !later.client().equals(each.getKey().client()))
                lastRetried = UpdateRetries.UNKNOWN;
            if (isConfirmed(each, lastRetried))
                confirmed.add(Map.entry(each.getKey(), each.getValue()));
            later = each.getKey();
            lastRetried = Math.min(lastRetried, each.getValue().lastRetried());
        }
        confirmed.sort(
                Map.Entry.<RequestId, UpdateRecord>comparingByValue(
                                Comparator.comparingLong(UpdateRecord::keepUntilMillis))
                        .thenComparing(Map.Entry.comparingByKey()));
        return confirmed;
    }

    /// Clients do not follow the retries of plain puts, so those are never confirmed.
    private static boolean isConfirmed(Map.Entry<RequestId, UpdateRecord> each, long lastRetried) {
        return each.getKey().number() > lastRetried
                && each.getValue().lastRetried() != UpdateRetries.UNKNOWN
                && !each.getValue().isDuplicated();
    }

    /// A removal that has seen a part of a duplicated update needs its record until it is settled.
    void keepForRemoval(VectorClock seen, long nowMillis) {
        records.replaceAll((id, record) ->
                record.isDuplicated() && !seen.covers(record.events())
                        ? record.keptUntil(nowMillis)
                        : record);
    }
}
