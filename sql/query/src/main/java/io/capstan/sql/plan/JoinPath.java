package io.capstan.sql.plan;

import java.util.List;
import java.util.function.Supplier;

/// A [CandidatePlan] whose operators are built only if it is chosen.
record JoinPath(
        Estimate estimate, boolean sorted, List<Integer> order, Supplier<CandidatePlan> builder) {
    static JoinPath of(CandidatePlan plan) {
        return new JoinPath(plan.estimate(), plan.sorted(), plan.order(), () -> plan);
    }

    CandidatePlan build() {
        return builder.get().withOrder(sorted, order);
    }

    JoinPath withOrder(boolean isSorted, List<Integer> ascending) {
        return new JoinPath(estimate, isSorted, ascending, builder);
    }
}
