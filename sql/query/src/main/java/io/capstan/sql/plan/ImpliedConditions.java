package io.capstan.sql.plan;

import io.capstan.sql.execution.JoinType;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Finds the conditions that follow from those of a join, so that more tables can be joined
/// directly and read through an index: from `a.x = b.x AND b.x = c.x AND c.x = 5` follow `a.x =
/// c.x`, `a.x = 5` and `b.x = 5`.
final class ImpliedConditions {
    /// A larger class of equal columns gets no further equalities between them.
    private static final int MAX_CLASS_SIZE = 8;

    private final Planner planner;
    private final BitSet innerSlots;
    private final List<Conjunct> conditions = new ArrayList<>();

    /// Each class maps the slots of equal columns to their expressions.
    private final List<Map<Integer, Expression>> classes = new ArrayList<>();

    private final Set<BitSet> comparedPairs = new LinkedHashSet<>();
    private final Map<Integer, Expression> valueBySlot = new LinkedHashMap<>();

    private ImpliedConditions(Planner planner, JoinList list) {
        this.planner = planner;

        innerSlots = new BitSet();
        for (JoinList.Member member : list.members()) {
            if (member.type() == JoinType.INNER) innerSlots.or(member.source().slots());
        }
        for (Conjunct condition : list.conditions()) note(condition, list.slots());
    }

    static List<Conjunct> of(JoinList list, Planner planner) {
        var implied = new ImpliedConditions(planner, list);
        implied.classes.forEach(implied::complete);
        return implied.conditions;
    }

    private void note(Conjunct condition, BitSet listSlots) {
        if (!(condition.expression() instanceof Call call)
                || !call.isInfix("=")
                || !condition.subqueries().isEmpty()) return;
        Comparison fixed = Comparison.of(call, listSlots);
        if (fixed != null) {
            if (slotOf(fixed.subject()) >= 0)
                valueBySlot.put(slotOf(fixed.subject()), fixed.value());
        } else if (call.operands().stream().allMatch(side -> slotOf(side) >= 0)) {
            Map<Integer, Expression> first = classOf(call.operands().getFirst());
            Map<Integer, Expression> second = classOf(call.operands().getLast());
            comparedPairs.add(condition.slots());
            if (first.equals(second)) return;
            classes.remove(second);
            first.putAll(second);
        }
    }

    /// -1 unless it is a column of a member whose rows no join replaces by nulls.
    private int slotOf(Expression expression) {
        SlotValue column = Columns.plain(expression);
        return column != null && innerSlots.get(column.slot()) ? column.slot() : -1;
    }

    private Map<Integer, Expression> classOf(Expression column) {
        for (Map<Integer, Expression> equal : classes) {
            if (equal.containsKey(slotOf(column))) return equal;
        }
        classes.add(new LinkedHashMap<>());
        classes.getLast().put(slotOf(column), column);
        return classes.getLast();
    }

    private void complete(Map<Integer, Expression> equal) {
        Expression value =
                equal.keySet().stream()
                        .map(valueBySlot::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        List<Expression> earlier = new ArrayList<>();
        equal.forEach((slot, column) -> {
            if (value != null && !valueBySlot.containsKey(slot)) addEquality(column, value);
            for (Expression other :
                    equal.size() <= MAX_CLASS_SIZE ? earlier : List.<Expression>of()) {
                if (comparedPairs.add(
                        SlotSets.union(Expressions.slots(other), Expressions.slots(column))))
                    addEquality(other, column);
            }
            earlier.add(column);
        });
    }

    private void addEquality(Expression left, Expression right) {
        planner.comparison(left, "=", right).map(Conjunct::new).ifPresent(conditions::add);
    }
}
