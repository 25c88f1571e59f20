package io.capstan.core.crdt;

import io.capstan.core.crdt.Contribution.Increments;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// All that is known of one row: the events seen, the contributions that are not removed, and the
/// recent updates. [#join] is commutative, associative and idempotent.
///
/// Removed elements leave nothing behind. If one state has `x` from event `a.3`, and another has
/// seen `a.5` but lacks `x`, then `x` was removed. If the other has seen only `a.2`, `x` is new.
final class CrdtState {
    VectorClock clock = VectorClock.EMPTY;

    /// No inner map is empty.
    final NavigableMap<Place, NavigableMap<Dot, Contribution>> places = new TreeMap<>();

    final RecentUpdates updates = new RecentUpdates();
    final UpdateArchive archive = new UpdateArchive();

    /// The join of all versions of the row.
    static CrdtState of(VersionedRow row) {
        CrdtState state = CrdtStateCodec.decode(row.versions().getFirst());
        for (RowVersion version : row.versions().subList(1, row.versions().size()))
            state.join(CrdtStateCodec.decode(version));
        return state;
    }

    NavigableMap<Dot, Contribution> at(Place place) {
        return places.getOrDefault(place, Collections.emptyNavigableMap());
    }

    void put(Place place, Dot dot, Contribution contribution) {
        places.computeIfAbsent(place, unused -> new TreeMap<>()).put(dot, contribution);
    }

    /// Called whenever contributions were removed.
    void completeRemovals() {
        dropCopiesOfRemoved();
        places.values().removeIf(Map::isEmpty);
    }

    void join(CrdtState other) {
        places.forEach(
                (place, ours) -> ours.entrySet().removeIf(each -> other.hasRemoved(place, each)));
        other.places.forEach((place, theirs) -> {
            for (Map.Entry<Dot, Contribution> each : theirs.entrySet()) {
                Contribution ours = at(place).get(each.getKey());
                if (ours != null) put(place, each.getKey(), ours.join(each.getValue()));
                else if (!hasRemoved(place, each)) put(place, each.getKey(), each.getValue());
            }
        });
        List<RequestId> archived = archivedOf(other);
        archived.addAll(other.archivedOf(this));
        UpdateArchive.join(this, other);
        clock = clock.merge(other.clock);
        updates.join(other.updates);
        archived.forEach(updates.records::remove);
        completeRemovals();
    }

    /// The records of the other state that this one has moved to its archive.
    private List<RequestId> archivedOf(CrdtState other) {
        List<RequestId> ids = new ArrayList<>();
        other.updates.records.forEach((id, record) -> {
            if (!record.isDuplicated()
                    && archive.mayHold(record)
                    && !updates.records.containsKey(id)) ids.add(id);
        });
        return ids;
    }

    Set<Dot> replacingAdditions() {
        Set<Dot> dots = new TreeSet<>();
        for (Map<Dot, Contribution> contributions : places.values())
            for (Contribution each : contributions.values())
                if (each instanceof Contribution.Addition addition)
                    addition.replacedBy().ifPresent(dots::add);
        return dots;
    }

    private boolean hasRemoved(Place place, Map.Entry<Dot, Contribution> contribution) {
        Dot last = contribution.getValue().lastDot(contribution.getKey());
        return clock.count(last.writer()) >= last.number()
                && !at(place).containsKey(contribution.getKey());
    }

    /// Who has removed one copy of an addition or assignment has removed the update itself.
    private void dropCopiesOfRemoved() {
        TreeMap<Dot, UpdateRecord> duplicated = new TreeMap<>();
        for (UpdateRecord record : updates.records.values())
            if (record.isDuplicated())
                record.copies().forEach(copy -> duplicated.put(copy, record));
        if (duplicated.isEmpty()) return;
        places.forEach((place, contributions) -> {
            if (place.type() == CrdtType.COUNTER) return;
            for (Dot dot : new TreeSet<>(contributions.keySet())) {
                UpdateRecord record = duplicated.get(dot);
                if (record != null && !contributions.keySet().containsAll(record.copies()))
                    contributions.remove(dot);
            }
        });
    }

    /// The counters that have increments, each update counted once.
    SortedMap<Place, Tally> counters() {
        TreeMap<Place, Tally> counters = new TreeMap<>();
        places.forEach((place, contributions) -> {
            for (Contribution each : contributions.values())
                if (each instanceof Increments increments && !increments.isRemoved())
                    counters.merge(place, increments.remaining(), Tally::plus);
        });
        for (UpdateRecord record : updates.records.values())
            if (record.isDuplicated())
                record.increments()
                        .forEach((place, increment) ->
                                counters.merge(
                                        place,
                                        Tally.of(
                                                correction(record, place, increment),
                                                increment.amount()),
                                        Tally::plus));
        counters.values().removeIf(Tally.ZERO::equals);
        return counters;
    }

    /// How many more times the writers' sums must count an increment. It should count once, or not
    /// at all if any copy was deleted.
    long correction(UpdateRecord record, Place place, UpdateRecord.Increment increment) {
        long counted = record.copies().stream().filter(copy -> isCounted(place, copy)).count();
        long wanted = counted == record.copies().size() ? 1 : 0;
        for (Map.Entry<Dot, Long> each : increment.corrections().entrySet())
            if (isCounted(place, each.getKey())) counted += each.getValue();
        return wanted - counted;
    }

    private boolean isCountedRight(UpdateRecord record) {
        return record.increments().entrySet().stream()
                .allMatch(each -> correction(record, each.getKey(), each.getValue()) == 0);
    }

    private boolean isCounted(Place place, Dot dot) {
        Map.Entry<Dot, Contribution> begun = at(place).floorEntry(dot);
        return begun != null
                && begun.getValue() instanceof Increments increments
                && increments.isBy(dot)
                && dot.compareTo(increments.last()) <= 0
                && !increments.hasRemoved(dot);
    }

    /// Counts `more` in event `dot`. A replica continues its increments unless all were deleted.
    void count(Place place, Dot dot, Tally more) {
        Map.Entry<Dot, Contribution> own = at(place).floorEntry(dot);
        if (own != null
                && own.getValue() instanceof Increments increments
                && increments.isBy(dot)
                && !increments.isRemoved()) put(place, own.getKey(), increments.plus(dot, more));
        else put(place, dot, new Increments(dot, more, Optional.empty()));
    }

    /// Drops what no concurrent state and no retry needs any more. The value stays as it is.
    void forget(Horizon horizon) {
        archive.forget(horizon);
        // A later search would find the archived copies again, without their corrections.
        updates.forget(horizon, record -> isCountedRight(record) && !archive.mayHold(record));
        TreeSet<Dot> remembered = new TreeSet<>();
        updates.records.values().forEach(record -> remembered.addAll(record.copies()));
        for (Map<Dot, Contribution> contributions : places.values()) {
            Predicate<Dot> isFinal =
                    dot -> contributions.containsKey(dot) && !remembered.contains(dot);
            contributions.entrySet().stream()
                    .filter(each -> isObsolete(each.getValue(), isFinal, horizon))
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(contributions::remove);
        }
        completeRemovals();
    }

    private static boolean isObsolete(Contribution each, Predicate<Dot> isFinal, Horizon horizon) {
        return switch (each) {
            case Contribution.Addition addition ->
                    addition.replacedBy().filter(isFinal).isPresent();
            case Increments increments ->
                    increments.isRemoved()
                            && horizon.isSettled(increments.removed().orElseThrow().millis());
            case Contribution.Assignment unused -> false;
        };
    }

    /// The bytes that the contributions to a place count for the limits.
    long weightAt(Place place) {
        long weight = 0;
        for (Contribution each : at(place).values()) weight += each.weight();
        return weight;
    }

    /// The size of the value: roughly its stored bytes, and at least those of its JSON.
    long weight() {
        long weight = 0;
        for (Place place : places.keySet()) {
            long contributed = weightAt(place);
            if (contributed > 0) weight += place.weight() + contributed;
        }
        return weight;
    }
}
