package io.capstan.sql.plan;

import io.capstan.sql.execution.OneTimeFilter;
import io.capstan.sql.expression.Expressions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Orders the members of a join greedily: it tries each as the first, and then always adds the
/// member that is cheapest to join next. Each condition is checked as early as its slots allow.
final class JoinOrder {
    /// In a larger join, only this many members are tried as the first.
    private static final int MAX_FIRST_MEMBERS = 10;

    private final Planner planner;
    private final JoinMethods methods;
    private final JoinList list;
    private final WantedOrder goal;

    /// Some members joined, and what is left to do.
    ///
    /// @param missing the slots of the remaining members
    private record Partial(
            CandidatePlan joined,
            List<JoinList.Member> remaining,
            BitSet missing,
            List<Conjunct> unchecked) {
        /// Each row also costs something in the joins that follow.
        double weight() {
            return joined.cost() + joined.rows() * Costs.FETCHED_ROW;
        }
    }

    JoinOrder(Planner planner, JoinList list, WantedOrder goal) {
        this.planner = planner;
        this.methods = new JoinMethods(planner);
        this.list = list;
        this.goal = goal;
    }

    CandidatePlan plan() {
        List<Conjunct> conditions = new ArrayList<>(list.conditions());
        List<Conjunct> last = Conjunct.take(conditions, Conjunct::isVolatile);
        List<Conjunct> once =
                Conjunct.take(conditions, condition -> !condition.slots().intersects(list.slots()));
        CandidatePlan best = bestOrder(conditions).filter(last);
        return once.isEmpty()
                ? best
                : best.with(new OneTimeFilter(best.operator(), Conjunct.expressions(once)));
    }

    private CandidatePlan bestOrder(List<Conjunct> conditions) {
        CandidatePlan best = complete(start(0, conditions));
        for (int i = 1; i < Math.min(list.members().size(), MAX_FIRST_MEMBERS); i++) {
            JoinList.Member member = list.members().get(i);
            if (!member.outer() && member.needs().isEmpty() && planner.comparesCandidates()) {
                best = goal.cheaper(best, complete(start(i, conditions)));
            }
        }
        return best;
    }

    private Partial start(int member, List<Conjunct> conditions) {
        List<JoinList.Member> remaining = new ArrayList<>(list.members());
        Source source = remaining.remove(member).source();
        BitSet missing = SlotSets.difference(list.slots(), source.slots());
        List<Conjunct> unchecked = new ArrayList<>(conditions);
        List<Conjunct> ready =
                Conjunct.take(unchecked, condition -> !condition.slots().intersects(missing));
        boolean canSort =
                goal.order().stream()
                        .allMatch(key ->
                                SlotSets.isSubset(Expressions.slots(key.value()), source.slots()));
        CandidatePlan first = methods.first(source, ready, canSort ? goal : WantedOrder.ALL_ROWS);
        return new Partial(
                new CandidatePlan(
                        first.operator(), first.rows(), first.cost(), canSort && first.sorted()),
                remaining,
                missing,
                unchecked);
    }

    private CandidatePlan complete(Partial start) {
        Partial partial = start;
        while (!partial.remaining().isEmpty()) {
            partial = cheapestExtension(partial);
        }
        return partial.joined();
    }

    private Partial cheapestExtension(Partial partial) {
        // A member needs only members that are written before it, so the first is always possible.
        Partial best = extend(partial, 0);
        for (int i = 1; i < partial.remaining().size() && planner.comparesCandidates(); i++) {
            if (!partial.remaining().get(i).needs().intersects(partial.missing())) {
                Partial other = extend(partial, i);
                best = other.weight() < best.weight() ? other : best;
            }
        }
        return best;
    }

    private Partial extend(Partial partial, int next) {
        List<JoinList.Member> remaining = new ArrayList<>(partial.remaining());
        JoinList.Member member = remaining.remove(next);
        BitSet missing = SlotSets.difference(partial.missing(), member.source().slots());
        List<Conjunct> unchecked = new ArrayList<>(partial.unchecked());
        List<Conjunct> ready =
                Conjunct.take(unchecked, condition -> !condition.slots().intersects(missing));
        BitSet leftSlots = SlotSets.difference(list.slots(), partial.missing());
        CandidatePlan joined =
                methods.join(
                        partial.joined(),
                        leftSlots,
                        member,
                        member.outer() ? member.on() : ready,
                        goal);
        return new Partial(
                member.outer() ? joined.filter(ready) : joined, remaining, missing, unchecked);
    }
}
