package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Contribution.Assignment;
import io.capstan.core.crdt.Contribution.Increments;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Checks the steps of one update against the row as its coordinator knows it: types, the range of
/// counters, and the size. Another replica may know another state and accept the update, so none of
/// these refusals has a code that claims to hold for every attempt.
final class UpdateChecks {
    private final Bytes key;
    private final CrdtState state;

    /// It includes the steps that were checked so far.
    private final CrdtRows view;

    UpdateChecks(Bytes key, CrdtState state) {
        this.key = key;
        this.state = state;
        view = new CrdtRows(state);
    }

    Optional<Refusal> ofStep(Change step) {
        if (step.kind() == Change.Kind.DELETE) return Optional.empty();
        Place place = step.place();
        for (int depth = 0; depth <= place.path().size(); depth++) {
            List<String> path = place.path().subList(0, depth);
            CrdtType wanted = depth < place.path().size() ? CrdtType.MAP : place.type();
            List<CrdtType> present = view.typesAt(path);
            if (!present.isEmpty() && !present.contains(wanted))
                return wrongType(path, present, wanted);
        }
        if (!step.removes()) view.visible.add(place);
        return step.kind() == Change.Kind.INCREMENT
                ? ofIncrement(place, step.amount())
                : Optional.empty();
    }

    private Optional<Refusal> wrongType(
            List<String> path, List<CrdtType> present, CrdtType wanted) {
        String types =
                present.stream().map(CrdtType::toString).collect(Collectors.joining(" and a "));
        return CrdtWrite.refused(
                ErrorCode.WRONG_TYPE,
                describe(path)
                        + " is a "
                        + types
                        + ", not a "
                        + wanted
                        + "; use another name, or delete it first");
    }

    private Optional<Refusal> ofIncrement(Place counter, long amount) {
        long before = view.sum(counter);
        if (amount > 0 ? before > Long.MAX_VALUE - amount : before < Long.MIN_VALUE - amount)
            return CrdtWrite.refused(
                    ErrorCode.VALUE_FULL,
                    describe(counter.path())
                            + " would exceed 64 bits with "
                            + amount
                            + " more; use another counter");
        view.counters.merge(counter, Tally.of(1, amount), Tally::plus);
        return Optional.empty();
    }

    /// About how much the state will weigh after these steps. Counting or adding again what exists
    /// takes no room here, so it works on a full row too.
    long weightAfter(List<Change> steps) {
        long weight = state.weight();
        for (Change step : steps) {
            Place place = step.place();
            long present = state.weightAt(place);
            if (step.kind() == Change.Kind.ASSIGN)
                weight += Assignment.weightOf(step.text()) - present;
            if (present > 0) continue;
            weight += place.weight();
            if (step.kind() == Change.Kind.ADD) weight += Contribution.Addition.WEIGHT;
            if (step.kind() == Change.Kind.INCREMENT) weight += Increments.WEIGHT;
        }
        return weight;
    }

    private String describe(List<String> path) {
        return (path.isEmpty() ? "" : "field " + String.join(".", path) + " of ") + "key " + key;
    }
}
