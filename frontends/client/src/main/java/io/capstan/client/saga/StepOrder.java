package io.capstan.client.saga;

import io.capstan.core.Internal;
import io.capstan.core.request.Refusal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Which steps of a saga wait for which. Steps are numbered by their place in the definition.
///
/// The first pivot is the point of no return, and nothing runs beside it. It waits for every step
/// that is neither a pivot nor after one, and all others wait for it. So it never takes effect
/// while a parallel step can still fail.
///
/// Example: `flight`, `pay` (a pivot) and `ticket` (a pivot) are declared parallel. They run in
/// this order, and `ticket` is tried until it succeeds.
@Internal
public final class StepOrder {
    private static final int NO_PIVOT = -1;

    private final List<SagaStep> steps;
    private final List<String> names = new ArrayList<>();

    /// For each step those that it waits for by its definition, directly or not.
    private final List<BitSet> declared = new ArrayList<>();

    /// The pivots and the steps after them.
    private final BitSet irreversible = new BitSet();

    private final int pivot;

    public StepOrder(List<SagaStep> steps) {
        this.steps = steps;
        for (SagaStep step : steps) {
            if (names.contains(step.name()))
                throw new InvalidSagaException(step.name(), "another step has the same name");
            BitSet before = declaredBefore(step);
            irreversible.set(names.size(), step.isPivot() || before.intersects(irreversible));
            declared.add(before);
            names.add(step.name());
        }
        pivot = irreversible.isEmpty() ? NO_PIVOT : irreversible.nextSetBit(0);
    }

    private BitSet declaredBefore(SagaStep step) {
        BitSet before = new BitSet();
        for (String name : step.after()) {
            int earlier = names.indexOf(name);
            if (earlier < 0)
                throw new InvalidSagaException(
                        step.name(), "it waits for '" + name + "', which is no earlier step");
            before.set(earlier);
            before.or(declared.get(earlier));
        }
        return before;
    }

    public boolean waitsFor(int step, int other) {
        if (irreversible.get(step) && !irreversible.get(other)) return true;
        return declared.get(step).get(other) || (other == pivot && isAfterPivot(step));
    }

    /// Whether it is the point of no return.
    public boolean isPivot(int step) {
        return step == pivot;
    }

    public boolean isAfterPivot(int step) {
        return step != pivot && irreversible.get(step);
    }

    void check() {
        for (int i = 0; i < steps.size(); i++) {
            SagaStep step = steps.get(i);
            checkReferences(i, step.action(), !(step.action() instanceof SagaAction.Http));
            if (step.compensation().isEmpty()) continue;
            checkReferences(i, step.compensation().get(), true);
            if (irreversible.get(i))
                throw new InvalidSagaException(
                                step.name(),
                                "its compensation could never run, because nothing is undone from the"
                                        + " pivot "
                                        + names.get(pivot)
                                        + " on; remove it, or put the step before the pivot")
                        .with(Refusal.IN_COMPENSATION, true);
        }
    }

    private void checkReferences(int step, SagaAction action, boolean hasOwnResult) {
        for (Template.Reference reference : action.references()) {
            if (!reference.isResult()) continue;
            int other = names.indexOf(reference.path().get(1));
            if (other == step ? hasOwnResult : other >= 0 && declared.get(step).get(other))
                continue;
            throw new InvalidSagaException(
                            names.get(step),
                            reference + " names no step that is done before this one")
                    .with(Refusal.SAGA_REFERENCE, reference.toString());
        }
    }
}
