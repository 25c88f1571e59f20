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
import java.util.TreeMap;
import java.util.TreeSet;

/// What one event does to a state: it applies an update that was accepted, and drops what is no
/// longer needed.
record StateChange(CrdtState state, Dot dot, CrdtWrite.Coordinator coordinator) {
    /// How long after its deadline an update is remembered at least, unless `version_age` is
    /// shorter. A copy that its coordinator lost in a crash may still come from another replica.
    private static final long GRACE_MILLIS = 30_000;

    /// How long deleted increments and corrected copies are remembered, counted on the clock of
    /// `completeUntil`. Only a replica that for so long sends writes but receives none needs more.
    private static final long ONE_WAY_MILLIS = 3_600_000;

    void apply(List<Change> steps, RequestId name, HybridTime startTime, long keepUntilMillis) {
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
        long millis = HybridTime.max(startTime, coordinator.now()).millis();
        state.updates.add(name, dot, increments, steps.size(), millis, keepUntilMillis);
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

    /// `newest` is the update of this event.
    void compact(RequestId newest) {
        long completeMillis =
                HybridTime.min(coordinator.completeUntil(), coordinator.now()).millis();
        long settledMillis =
                completeMillis - Math.min(GRACE_MILLIS, coordinator.versionAgeMillis());
        for (Map.Entry<RequestId, UpdateRecord> each :
                new TreeMap<>(state.updates.records).entrySet())
            if (each.getValue().keepUntilMillis() < settledMillis)
                settle(each.getKey(), each.getValue());
        state.updates.trim(newest);
        TreeSet<Dot> remembered = new TreeSet<>();
        state.updates.records.values().forEach(record -> remembered.addAll(record.copies()));
        for (Map<Dot, Contribution> contributions : state.places.values()) {
            List<Dot> obsolete =
                    contributions.entrySet().stream()
                            .filter(each ->
                                    isObsolete(each, contributions, remembered, completeMillis))
                            .map(Map.Entry::getKey)
                            .toList();
            obsolete.forEach(contributions::remove);
        }
        state.completeRemovals();
    }

    /// All copies of the update have arrived. If the sums count it wrongly, this event corrects
    /// them. The record then stays longer: another coordinator may be correcting them too, and the
    /// record shows that.
    private void settle(RequestId id, UpdateRecord record) {
        UpdateRecord corrected = record;
        for (Map.Entry<Place, UpdateRecord.Increment> each : record.increments().entrySet()) {
            long times = state.correction(record, each.getKey(), each.getValue());
            if (times == 0) continue;
            state.count(each.getKey(), dot, Tally.of(times, each.getValue().amount()));
            corrected =
                    corrected.withCorrection(
                            each.getKey(), dot, times, coordinator.now().millis() + ONE_WAY_MILLIS);
        }
        if (corrected.equals(record)) state.updates.records.remove(id);
        else state.updates.records.put(id, corrected);
    }

    /// Deleted increments stay while their writer may continue them without knowing of the
    /// deletion. The writer itself knows.
    private boolean isObsolete(
            Map.Entry<Dot, Contribution> each,
            Map<Dot, Contribution> all,
            TreeSet<Dot> remembered,
            long completeMillis) {
        return switch (each.getValue()) {
            case Addition addition ->
                    addition.replacedBy()
                            .filter(by -> all.containsKey(by) && !remembered.contains(by))
                            .isPresent();
            case Increments increments ->
                    increments.isRemoved()
                            && (each.getKey().writer().equals(dot.writer())
                                    || increments.removedMillis() + ONE_WAY_MILLIS
                                            < completeMillis);
            case Assignment unused -> false;
        };
    }
}
