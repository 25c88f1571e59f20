package io.capstan.sql.plan;

import io.capstan.sql.execution.BatchedScan;
import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.HashedSubquery;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Prefetch;
import io.capstan.sql.execution.StateCache;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// The subqueries in the expressions of one statement. Each has a plan of its own by the time the
/// query around it is planned, which may then replace it by a join or prefetch its rows.
public final class Subqueries {
    private final SlotAllocator slots;
    private final Estimates estimates;
    private final List<SemiJoin.Candidate> subqueries = new ArrayList<>();

    Subqueries(SlotAllocator slots, Estimates estimates) {
        this.slots = slots;
        this.estimates = estimates;
    }

    /// Announces that `expression` is true if the query has a row for which `test` holds, or with
    /// `negated` if it has none. As a condition of WHERE it may then become a join.
    public void noteExistence(
            Expression expression,
            LogicalQuery query,
            BitSet outputs,
            boolean correlated,
            Expression test,
            boolean negated) {
        subqueries.add(
                new SemiJoin.Candidate(expression, query, outputs, correlated, test, negated));
    }

    /// Keeps the rows of an uncorrelated subquery, for an expression that applies `test` to them.
    /// IN and NOT IN get a hash table.
    public Operator keepRows(
            Operator query, SlotList columns, Subquery.Kind kind, Expression test) {
        boolean all = kind == Subquery.Kind.ALL;
        var match = new HashMatch(new ArrayList<>(), new ArrayList<>(), List.of());
        boolean combined =
                all ? test instanceof LogicalExpression.Or : test instanceof LogicalExpression.And;
        StateCache cache = slots.newCache(new BitSet());
        for (Expression pair : combined ? test.operands() : List.of(test)) {
            if (!(kind != Subquery.Kind.SCALAR
                    && pair instanceof Call call
                    && call.isInfix(all ? "<>" : "=")
                    && HashedRows.addKey(match, call.operands().reversed(), columns.toSet()))) {
                var everyRow = new HashMatch(List.of(), List.of(), List.of());
                return new HashLookup(query, columns, everyRow, cache, null);
            }
        }
        return new HashedSubquery(query, columns, match, cache);
    }

    /// The join that a condition of this query's WHERE stands for, if any.
    @SuppressWarnings("ReferenceEquality") // Comparing large expressions would be slow.
    Optional<SemiJoin> semiJoin(Conjunct condition, LogicalQuery query) {
        if (condition.subqueries().isEmpty()
                || condition.isVolatile()
                || !condition.slots().intersects(query.from().slots())) return Optional.empty();
        boolean negated = condition.expression() instanceof LogicalExpression.Not;
        Expression tested =
                negated ? condition.expression().operands().getFirst() : condition.expression();
        return subqueries.stream()
                .filter(subquery -> subquery.expression() == tested)
                .findFirst()
                .flatMap(subquery -> SemiJoin.of(subquery, negated, query));
    }

    /// What the subqueries in these expressions cost if these are evaluated for so many rows.
    double cost(List<Expression> expressions, double rows) {
        double cost = 0;
        for (Subquery subquery : subqueriesIn(expressions)) {
            Estimate pass =
                    estimates.query(subquery.root()).map(CandidatePlan::estimate).orElse(null);
            if (pass != null)
                cost +=
                        pass.setup()
                                + pass.repeated(1) * (subquery.operands().isEmpty() ? 1 : rows);
        }
        return cost;
    }

    /// Lets the subqueries in these expressions fetch their rows for many input rows at once.
    CandidatePlan prefetchFor(List<Expression> expressions, CandidatePlan input, BitSet row) {
        List<BatchedScan> scans = new ArrayList<>();
        for (Subquery subquery : subqueriesIn(expressions))
            estimates
                    .query(subquery.root())
                    .ifPresent(plan -> scans.addAll(plan.scansKeyedBy(row)));
        return prefetch(input, row, scans);
    }

    CandidatePlan prefetch(CandidatePlan input, BitSet row, List<BatchedScan> scans) {
        return scans.isEmpty() || input.estimate().atMostOne()
                ? input
                : input.then(
                        new Prefetch(
                                input.operator(), slots.usedAmong(row), scans, slots.allocate()));
    }

    private static List<Subquery> subqueriesIn(List<Expression> expressions) {
        List<Subquery> found = new ArrayList<>();
        for (Expression expression : expressions)
            Expressions.forEach(
                    expression,
                    node -> {
                        if (node instanceof Subquery subquery) found.add(subquery);
                    });
        return found;
    }
}
