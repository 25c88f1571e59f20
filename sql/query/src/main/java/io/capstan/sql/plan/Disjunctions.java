package io.capstan.sql.plan;

import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the parts of an OR that a join or a single table can use.
final class Disjunctions {
    /// The first alternative may have at most this many parts, since each is sought in all others.
    private static final int MAX_PARTS = 32;

    private Disjunctions() {}

    /// `(a AND b) OR (a AND c)` becomes `a AND (b OR c)`. Empty if no part is common.
    static Optional<Expression> factor(LogicalExpression.Or or) {
        if (or.operands().isEmpty()) return Optional.empty();
        List<Expression> common = new ArrayList<>(parts(or.operands().getFirst()));
        if (common.size() > MAX_PARTS) return Optional.empty();
        for (Expression alternative : or.operands()) {
            List<Expression> parts = parts(alternative);
            common.removeIf(part -> !Expressions.contains(parts, part));
            if (common.isEmpty()) return Optional.empty();
        }
        if (Expressions.isVolatile(or)) return Optional.empty();
        List<Expression> all = new ArrayList<>(common);
        keeping(or, part -> !Expressions.contains(common, part)).ifPresent(all::add);
        return Optional.of(new LogicalExpression.And(all));
    }

    /// What the condition implies for one table. `(a.x = 1 AND b.y = 2) OR (a.x = 3 AND b.y = 4)`
    /// gives `a.x = 1 OR a.x = 3` for `a`.
    static Optional<Conjunct> restrictionOf(Source table, Conjunct condition) {
        if (!(condition.expression() instanceof LogicalExpression.Or or)
                || !condition.subqueries().isEmpty()) return Optional.empty();
        return keeping(
                        or,
                        part -> {
                            BitSet read = Expressions.slots(part);
                            return !read.isEmpty() && SlotSets.isSubset(read, table.slots());
                        })
                .map(Conjunct::new);
    }

    /// The OR with only some parts of each alternative. Empty if one has none left, and so is true.
    private static Optional<Expression> keeping(
            LogicalExpression.Or or, Predicate<Expression> kept) {
        List<Expression> alternatives = new ArrayList<>();
        for (Expression alternative : or.operands()) {
            List<Expression> parts = parts(alternative).stream().filter(kept).toList();
            if (parts.isEmpty()) return Optional.empty();
            alternatives.add(LogicalExpression.and(parts));
        }
        return Optional.of(LogicalExpression.or(alternatives));
    }

    /// Lists of conditions, of which one holds for each row that meets the OR and all of `known`.
    /// Of the ORs within an alternative, the first is taken apart too.
    static List<List<Conjunct>> alternatives(Expression or, List<Conjunct> known, Planner planner) {
        List<List<Conjunct>> all = new ArrayList<>();
        Optional<Conjunct> tie = tie(or.operands().getFirst(), known, planner);
        for (Expression operand : or.operands()) {
            List<Conjunct> parts = new ArrayList<>(Conjunct.split(operand));
            if (!all.isEmpty()) tie.ifPresent(parts::add);
            Conjunct nested = parts.stream().filter(Disjunctions::isOr).findFirst().orElse(null);
            if (nested == null || parts.size() > MAX_PARTS) {
                all.add(parts);
                continue;
            }
            parts.remove(nested);
            for (List<Conjunct> inner : alternatives(nested.expression(), parts, planner))
                all.add(Stream.concat(parts.stream(), inner.stream()).toList());
        }
        return all;
    }

    static boolean isOr(Conjunct condition) {
        return condition.expression() instanceof LogicalExpression.Or or
                && !or.operands().isEmpty()
                && !condition.isVolatile();
    }

    /// In `a >= x AND (a > x OR b > y)`, the second alternative adds only rows with `a = x`.
    private static Optional<Conjunct> tie(Expression first, List<Conjunct> known, Planner planner) {
        List<Expression> sides = first.operands();
        return isStrictFormOfAny(first, known.stream().map(Conjunct::expression).toList())
                ? planner.comparison(sides.getFirst(), "=", sides.getLast()).map(Conjunct::new)
                : Optional.empty();
    }

    /// Whether the condition is such an OR, and so drops only rows at a bound that is known.
    static boolean onlyBreaksTies(Expression condition, List<Expression> known) {
        return condition instanceof LogicalExpression.Or(List<Expression> parts)
                && !parts.isEmpty()
                && known.size() <= MAX_PARTS
                && isStrictFormOfAny(parts.getFirst(), known);
    }

    private static boolean isStrictFormOfAny(Expression bound, List<Expression> known) {
        return bound instanceof Call strict
                && (strict.isInfix("<") || strict.isInfix(">"))
                && known.stream()
                        .anyMatch(other ->
                                other instanceof Call loose
                                        && loose.isInfix(strict.function().name() + "=")
                                        && Expressions.same(loose.operands(), strict.operands()));
    }

    static List<Expression> parts(Expression alternative) {
        return alternative instanceof LogicalExpression.And
                ? alternative.operands().stream().flatMap(part -> parts(part).stream()).toList()
                : List.of(alternative);
    }
}
