package io.capstan.sql.plan;

import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.JoinType;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.KeyValues;
import io.capstan.sql.execution.LockIfMatching;
import io.capstan.sql.execution.LockRows;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Adds row locks to a plan. A lock returns the row, so a lookup by primary key locks without
/// reading first and saves a round trip.
record LockPlanner(
        Planner planner, Source from, List<Conjunct> where, List<LogicalQuery.TableLock> locks) {
    /// A plan that locks as it reads gives way only to one that costs less than this share of it.
    private static final double JOINED_COST_SHARE = 0.5;

    /// Plans the rows to lock. Subqueries may become joins, but a changed row is checked against
    /// the subqueries themselves, which write the same slots. So a sort completes such a join
    /// before the first lock.
    CandidatePlan find(List<Conjunct> pushedDown, Goal goal) {
        JoinList written = JoinList.of(from, where);
        CandidatePlan direct = planner.planFrom(written, goal);
        List<Expression> runOnce = new ArrayList<>();
        boolean hasSubquery = false;
        for (Conjunct condition : written.conditions()) {
            if (condition.isVolatile()) return direct;
            for (Subquery subquery : condition.subqueries()) {
                hasSubquery = true;
                if (subquery.operands().isEmpty()) runOnce.add(subquery);
            }
        }
        JoinList joins = hasSubquery ? planner.withSemiJoins(from, where, pushedDown) : written;
        if (joins.members().size() == written.members().size()) return direct;
        List<Ordering> byKey =
                locks.getFirst().table().primaryKey().stream().map(Ordering::ascending).toList();
        CandidatePlan joined =
                planner.sort(planner.planFrom(joins, goal.allRows()), byKey, from.slots());
        double directCost =
                direct.estimate().setup()
                        + goal.passCost(direct)
                        + planner.subqueries().cost(runOnce, 1);
        return joined.estimate().setup() + goal.passCost(joined) < JOINED_COST_SHARE * directCost
                ? joined
                : direct;
    }

    /// For UPDATE and DELETE.
    CandidatePlan forWrite(CandidatePlan rows) {
        return locked(rows, forWrite(rows.operator()));
    }

    CandidatePlan forSelect(CandidatePlan rows, SlotList slots) {
        return locked(rows, forSelect(rows.operator(), slots));
    }

    private static CandidatePlan locked(CandidatePlan rows, Operator locking) {
        Estimate found = rows.estimate();
        return rows.then(
                locking,
                locking instanceof LockRows
                        ? found.after(Costs.ROUND_TRIP).plus(found.rows() * Costs.SEEK)
                        : found);
    }

    private Operator forWrite(Operator rows) {
        if (rows instanceof KeyLookup lookup && isByPrimaryKey(lookup)) {
            return lookup.locking(locks.getFirst().lock());
        }
        if (rows instanceof Filter(KeyLookup lookup, List<Expression> conditions)
                && isByPrimaryKey(lookup)
                && lookup.hasOneKey()) {
            return new LockIfMatching(lookup.locking(locks.getFirst().lock()), conditions);
        }
        return lockEach(rows, planner.slots().usedAmong(from.slots()));
    }

    private Operator forSelect(Operator rows, SlotList slots) {
        if (rows instanceof KeyLookup lookup && isByPrimaryKey(lookup) && lookup.hasOneKey()) {
            return lookup.locking(locks.getFirst().lock());
        }
        return lockEach(rows, slots);
    }

    private boolean isByPrimaryKey(KeyLookup lookup) {
        return from instanceof Source.Stored && lookup.index().primary();
    }

    private Operator lockEach(Operator rows, SlotList slots) {
        JoinList joins = JoinList.of(from, where);
        List<LockRows.OuterJoin> outerJoins =
                joins.members().stream()
                        .filter(member -> member.type() == JoinType.LEFT)
                        .map(this::outerJoin)
                        .toList();
        // The newer version of a row may be hidden, so its guards come first.
        List<Expression> conditions = new ArrayList<>();
        for (LogicalQuery.TableLock lock : locks)
            lock.table().guards().forEach(guard -> conditions.addAll(Conjunct.expressions(guard)));
        conditions.addAll(Conjunct.expressions(joins.conditions()));
        var recheck = new LockRows.Recheck(outerJoins, conditions);
        return new LockRows(
                rows,
                slots,
                locks.stream().map(this::lockingLookup).toList(),
                recheck,
                planner.slots().allocate());
    }

    private LockRows.OuterJoin outerJoin(JoinList.Member member) {
        return new LockRows.OuterJoin(
                Conjunct.expressions(member.on()),
                planner.slots().usedAmong(member.source().slots()));
    }

    private KeyLookup lockingLookup(LogicalQuery.TableLock lock) {
        Source.Stored source = lock.table();
        List<KeyValues> key =
                source.primaryKey().stream().<KeyValues>map(KeyValues.One::new).toList();
        return new KeyLookup(
                planner.columnsOf(source, new BitSet()),
                source.table().primaryIndex().orElseThrow(),
                key,
                List.of(),
                lock.lock());
    }
}
