package io.capstan.sql.plan;

import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.HashedSubquery;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.StateCache;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowLock;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Plans the queries of one statement. Each source gets the conditions that it can check, so they
/// reach the indexes also through joins, subqueries and views.
public final class Planner {
    /// After this many candidates the planner stops comparing join orders and methods, whose number
    /// grows exponentially with nested views, and takes the first that works.
    private static final int MAX_COMPARED_CANDIDATES = 5_000;

    private final SlotAllocator slots;
    private final Runnable interruptCheck;
    private int candidates;

    public Planner(SlotAllocator slots, Runnable interruptCheck) {
        this.slots = slots;
        this.interruptCheck = interruptCheck;
    }

    public CandidatePlan plan(LogicalQuery query) {
        return new SelectPlanner(this, query).plan(List.of(), WantedOrder.ALL_ROWS);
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
                    && JoinMethods.addKey(match, call.operands().reversed(), columns.toSet()))) {
                var everyRow = new HashMatch(List.of(), List.of(), List.of());
                return new HashLookup(query, columns, everyRow, cache, null);
            }
        }
        return new HashedSubquery(query, columns, match, cache);
    }

    /// Plans the rows that UPDATE or DELETE changes in `target`, which is part of `from`.
    public Operator planTarget(Source.Stored target, Source from, List<Conjunct> where) {
        var locking =
                new LockPlanner(
                        this,
                        from,
                        where,
                        List.of(new LogicalQuery.TableLock(target, RowLock.FOR_WRITE)));
        Operator locked = locking.forWrite(planFrom(from, where, WantedOrder.ALL_ROWS).operator());
        return from instanceof Source.Stored
                ? locked
                : new Distinct(
                        locked,
                        slots.usedAmong(from.slots()),
                        target.primaryKey(),
                        slots.allocate());
    }

    SlotAllocator slots() {
        return slots;
    }

    boolean comparesCandidates() {
        return candidates < MAX_COMPARED_CANDIDATES;
    }

    CandidatePlan planFrom(Source from, List<Conjunct> conditions, WantedOrder goal) {
        return new JoinOrder(this, JoinList.of(from, conditions), goal).plan();
    }

    /// Plans one pass over the rows of `source` for which `conditions` hold. They may read slots
    /// outside the source, which stay the same during the pass.
    CandidatePlan planSource(Source source, List<Conjunct> conditions, WantedOrder goal) {
        if (candidates++ > 0) {
            interruptCheck.run();
        }
        return switch (source) {
            case Source.Stored stored -> planTable(stored, conditions, goal);
            case Source.Derived derived -> planDerived(derived, conditions, goal);
            case Source.Fixed fixed ->
                    new CandidatePlan(fixed.operator(), fixed.rows(), fixed.rows(), false)
                            .filter(conditions);
            case Source.Join join when join.kind() == Source.JoinKind.FULL ->
                    new JoinMethods(this).fullJoin(join).filter(conditions);
            case Source.Join join -> planFrom(join, conditions, goal);
        };
    }

    private CandidatePlan planTable(
            Source.Stored source, List<Conjunct> conditions, WantedOrder goal) {
        TableColumns table = columnsOf(source);
        // A cached plan outlives the time when a table was small.
        double rows =
                (double) Math.max(source.table().estimatedRows(), BaseTable.DEFAULT_ESTIMATED_ROWS);
        CandidatePlan best = null;
        for (Index index : indexesFor(source.table(), goal)) {
            Optional<CandidatePlan> candidate =
                    new IndexMatch(source, table, index, conditions).candidate(rows, goal);
            if (candidate.isPresent()) {
                best = goal.cheaper(best, candidate.get());
            }
        }
        return best != null
                ? best
                : new CandidatePlan(
                                new SourceOperator.OfTable(table),
                                rows,
                                Costs.ROUND_TRIP + rows,
                                false)
                        .filter(conditions);
    }

    /// Reading backwards takes more round trips, so it pays only for a query that stops early.
    private static List<Index> indexesFor(BaseTable table, WantedOrder goal) {
        if (goal.order().isEmpty() || Double.isInfinite(goal.rows())) {
            return table.indexes();
        }
        return Stream.concat(
                        table.indexes().stream(), table.indexes().stream().map(Index::reversed))
                .toList();
    }

    TableColumns columnsOf(Source.Stored source) {
        var used = new BitSet();
        for (int i = 0; i < source.columns().size(); i++) {
            used.set(i, slots.isUsed(source.columns().get(i).slot()));
        }
        return new TableColumns(
                source.table(), source.alias(), SlotList.of(source.columns()), used);
    }

    private CandidatePlan planDerived(
            Source.Derived source, List<Conjunct> conditions, WantedOrder goal) {
        LogicalQuery query = source.query();
        BitSet computed = SlotSets.difference(source.slots(), query.from().slots());
        List<Conjunct> outside = new ArrayList<>(conditions);
        List<Conjunct> inside =
                Conjunct.take(
                        outside,
                        condition ->
                                query.acceptsConditions()
                                        && !condition.isVolatile()
                                        && !condition.slots().intersects(computed));
        return new SelectPlanner(this, query).plan(inside, goal).filter(outside);
    }
}
