package io.capstan.core.crdt;

import io.capstan.core.crdt.Contribution.Addition;
import io.capstan.core.crdt.Contribution.Assignment;
import io.capstan.core.crdt.Contribution.Increments;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What one event does to a state: it applies an update that was accepted, and corrects the sums
/// for updates that two coordinators have applied.
record StateChange(CrdtState state, Dot dot, CrdtWrite.Coordinator coordinator) {
    /// Returns what it has added to counters.
    SortedMap<Place, UpdateRecord.Increment> apply(
            List<Change> steps, RequestId name, HybridTime startTime) {
        TreeMap<Place, Long> amounts = new TreeMap<>();
        for (Change step : steps) {
            if (step.kind() == Change.Kind.INCREMENT)
                amounts.merge(step.place(), step.amount(), Long::sum);
            else if (step.kind() == Change.Kind.ADD) add(step.place());
            else assign(step.place(), new Assignment(startTime, name, step.text()));
        }
        TreeMap<Place, UpdateRecord.Increment> increments = new TreeMap<>();
        amounts.forEach((place, amount) -> {
            state.count(place, dot, Tally.of(1, amount));
            increments.put(place, new UpdateRecord.Increment(amount, new TreeMap<>()));
        });
        return increments;
    }

    private void add(Place element) {
        Map<Dot, Contribution> earlier = new TreeMap<>(state.at(element));
        earlier.forEach((added, each) -> {
            if (((Addition) each).replacedBy().filter(earlier::containsKey).isEmpty())
                state.put(element, added, new Addition(Optional.of(dot)));
        });
        state.put(element, dot, new Addition(Optional.empty()));
    }

    private void assign(Place register, Assignment assignment) {
        state.put(register, dot, assignment);
        state.at(register).values().removeIf(each -> assignment.isAfter((Assignment) each));
    }

    void finish() {
        deleteEmptyCounters();
        state.updates.records.replaceAll((id, record) ->
                coordinator.horizon().isComplete(record.keepUntilMillis())
                        ? corrected(record)
                        : record);
        state.completeRemovals();
    }

    /// A counter without a value may still consist of a copy and its correction. If the store
    /// removed such a row on one replica only, half of that pair could come back.
    ///
    /// Others keep deleted increments, because their writer may continue them without knowing of
    /// the deletion. The writer itself knows.
    private void deleteEmptyCounters() {
        SortedMap<Place, Tally> counters = state.counters();
        state.places.forEach((place, contributions) -> {
            if (place.type() != CrdtType.COUNTER) return;
            if (!counters.containsKey(place))
                contributions.replaceAll((first, each) -> {
                    Increments all = (Increments) each;
                    return all.without(all.last(), all.added(), coordinator.now().millis());
                });
            contributions
                    .values()
                    .removeIf(each ->
                            each instanceof Increments own && own.isBy(dot) && own.isRemoved());
        });
    }

    /// All copies of the update have arrived. If the sums count it wrongly, this event corrects
    /// them.
    private UpdateRecord corrected(UpdateRecord record) {
        UpdateRecord corrected = record;
        for (Map.Entry<Place, UpdateRecord.Increment> each : record.increments().entrySet()) {
            long times = state.correction(record, each.getKey(), each.getValue());
            if (times == 0) continue;
            state.count(each.getKey(), dot, Tally.of(times, each.getValue().amount()));
            corrected =
                    corrected
                            .withCorrection(each.getKey(), dot, times)
                            .keptUntil(coordinator.now().millis());
        }
        return corrected;
    }
}
