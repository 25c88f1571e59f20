package io.capstan.sql.plan;

import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.JoinType;
import java.util.List;
import java.util.function.Function;

/// One join of two sets of members, whichever method it gets.
///
/// @param conditions those that decide whether two rows match
/// @param match the same, divided into equalities and others
/// @param later those that the result must satisfy, after a left join has added its nulls
record JoinStep(
        JoinedSet left,
        JoinedSet right,
        JoinedSet result,
        JoinType type,
        List<Conjunct> conditions,
        HashMatch match,
        List<Conjunct> later) {
    static JoinStep of(
            JoinedSet left,
            JoinedSet right,
            JoinedSet result,
            JoinType type,
            List<Conjunct> conditions,
            List<Conjunct> later) {
        HashMatch match = HashedRows.match(right.slots, Conjunct.expressions(conditions));
        return new JoinStep(left, right, result, type, conditions, match, later);
    }

    /// The estimate of a join that reads `outer` as it goes.
    ///
    /// @param before what it does before its first row, of which later passes are spared `setup`
    /// @param spread what it does for all rows
    Estimate estimate(
            Estimate outer, double before, double setup, double spread, boolean oneMatch) {
        double startup = outer.startup() + before;
        return new Estimate(
                result.rows,
                result.width,
                startup,
                outer.total() + before + spread + result.rows * Costs.HANDLED_ROW,
                outer.setup() + setup,
                outer.atMostOne() && (oneMatch || !type.needsAllMatches()));
    }

    /// Offers a join that keeps the order of `outer`.
    void offer(JoinPath outer, Estimate estimate, Function<CandidatePlan, CandidatePlan> join) {
        result.add(
                new JoinPath(
                        estimate,
                        outer.sorted(),
                        outer.order(),
                        () -> join.apply(outer.build()).filter(later, estimate)));
    }
}
