package io.capstan.sql.plan;

import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.Sort;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/// Plans the queries of one statement. Each source gets the conditions that it can check, so they
/// reach the indexes also through joins, subqueries and views.
public final class Planner {
    /// After this many candidates the planner stops comparing join orders and methods, whose number
    /// grows exponentially with nested views, and takes the first that works.
    private static final int MAX_COMPARED_CANDIDATES = 5_000;

    /// Comparing the methods of this many joins counts like one candidate.
    private static final int JOINS_PER_CANDIDATE = 8;

    private final SlotAllocator slots;
    private final Namespace names;
    private final Optional<PlanningContext> context;
    private final Estimates estimates;
    private final Estimator estimator;
    private final TrialEvaluation trial;
    private final Subqueries subqueries;
    private int candidates;
    private int joins;

    public Planner(SlotAllocator slots, Namespace names) {
        this.slots = slots;
        this.names = names;
        context = names.planning();
        estimates = new Estimates(new Assumptions(context, slots));
        estimator = new Estimator(context, slots, estimates);
        trial = new TrialEvaluation(context, slots);
        subqueries = new Subqueries(slots, estimates);
    }

    public Estimates estimates() {
        return estimates;
    }

    /// Announces a table, so that the statistics of its columns are found wherever they are read.
    public void noteTable(Source.Stored table) {
        estimator.add(table);
    }

    /// A condition of WHERE or ON that holds for the same rows, and may suit more indexes.
    public Expression simplify(Expression condition) {
        return context.isEmpty() ? condition : new Simplifier(this).where(condition);
    }

    /// Whether an index has this expression over the columns of its table.
    public boolean isIndexed(Expression expression) {
        int slot = Expressions.slots(expression).nextSetBit(0);
        Source.Stored table = slot < 0 ? null : estimator.tableOf(slot);
        return table != null && ComputedIndex.occursInAny(expression, table);
    }

    public Subqueries subqueries() {
        return subqueries;
    }

    public CandidatePlan plan(LogicalQuery query) {
        return plan(query, Double.POSITIVE_INFINITY);
    }

    /// For a caller that reads at most `wantedRows`.
    public CandidatePlan plan(LogicalQuery query, double wantedRows) {
        CandidatePlan plan =
                new SelectPlanner(
                                this,
                                query,
                                List.of(),
                                Goal.firstRows(wantedRows, Goal.Passes.UNKNOWN))
                        .plan();
        estimates.addQuery(plan);
        return plan;
    }

    /// Plans the rows that UPDATE or DELETE changes in `target`, which is part of `from`.
    public Operator planTarget(
            Source.Stored target, Source from, List<Conjunct> where, RowLock lock) {
        var locking =
                new LockPlanner(
                        this, from, where, List.of(new LogicalQuery.TableLock(target, lock)));
        CandidatePlan plan = locking.forWrite(locking.find(List.of(), Goal.ALL_ROWS));
        if (!(from instanceof Source.Stored))
            plan =
                    plan.then(
                            new Distinct(
                                    plan.operator(),
                                    slots.usedAmong(from.slots()),
                                    target.primaryKey(),
                                    slots.allocate()));
        estimates.addQuery(plan);
        return plan.operator();
    }

    /// Plans the rows of `from` that satisfy the conditions, without locks.
    public Operator planRows(Source from, List<Conjunct> where) {
        CandidatePlan plan = planFrom(withSemiJoins(from, where, List.of()), Goal.ALL_ROWS);
        estimates.addQuery(plan);
        return plan.operator();
    }

    /// The rows of a function in FROM, if its arguments tell them.
    public OptionalDouble rowsOf(ProjectSet.SetCall call) {
        List<Expression> arguments = call.arguments();
        if (call.function().name().equals("generate_series")
                && arguments.size() == 2
                && trial.constant(arguments.getFirst()).orElse(null) instanceof Long first
                && trial.constant(arguments.getLast()).orElse(null) instanceof Long last)
            return OptionalDouble.of(last.doubleValue() - first.doubleValue() + 1);
        return call.function().name().equals("unnest")
                ? OptionalDouble.of(expectedLength(arguments.getFirst()))
                : OptionalDouble.empty();
    }

    double expectedLength(Expression array) {
        return switch (array) {
            case CachedExpression cached -> expectedLength(cached.operand());
            case Conversion conversion when conversion.operand().type().isArray() ->
                    expectedLength(conversion.operand());
            case Composite.NewArray listed -> listed.operands().size();
            case Subquery query when query.kind() != Subquery.Kind.SCALAR ->
                    estimates
                            .query(query.root())
                            .map(CandidatePlan::rows)
                            .orElse(Costs.UNKNOWN_COUNT);
            default ->
                    assumptions()
                            .estimate(
                                    "length",
                                    List.of(array),
                                    1,
                                    Costs.UNKNOWN_COUNT,
                                    values ->
                                            values.getFirst() instanceof ArrayValue value
                                                    ? value.size()
                                                    : Costs.UNKNOWN_COUNT);
        };
    }

    Assumptions assumptions() {
        return estimates.assumptions();
    }

    SlotAllocator slots() {
        return slots;
    }

    TrialEvaluation trial() {
        return trial;
    }

    Estimator estimator() {
        return estimator;
    }

    /// The built-in comparison. Empty if it would need a cast.
    Optional<Expression> comparison(Expression left, String symbol, Expression right) {
        if (!Columns.sortAlike(left.type(), right.type())) return Optional.empty();
        ResolvedCall operator =
                names.forStoredText().functions().operator(symbol, left.type(), right.type());
        return Optional.of(new Call(operator, List.of(left, right), Call.Notation.OPERATOR));
    }

    Selectivity selectivity(BitSet own) {
        return new Selectivity(this, estimator, own);
    }

    long memoryBytes() {
        return context.isPresent() ? context.get().memoryLimitBytes() : Long.MAX_VALUE;
    }

    boolean isReadInBatches(Source.Stored source) {
        return context.isPresent() && context.get().isReadInBatches(source.table());
    }

    double penalty(String setting) {
        return context.isEmpty() || context.get().isEnabled(setting) ? 0 : Costs.DISABLED;
    }

    boolean comparesCandidates() {
        return candidates < MAX_COMPARED_CANDIDATES;
    }

    void countJoin() {
        if (++joins % JOINS_PER_CANDIDATE == 0) countCandidate();
    }

    private void countCandidate() {
        if (candidates++ > 0) checkInterrupt();
    }

    void checkInterrupt() {
        names.typeContext().checkInterrupt();
    }

    /// The joins of `from`, and those that its subqueries stand for. The conditions that were
    /// `pushedDown` stay as they are, because the query around it may use them in several places.
    JoinList withSemiJoins(Source from, List<Conjunct> where, List<Conjunct> pushedDown) {
        JoinList list = JoinList.of(from, where);
        for (Conjunct condition : List.copyOf(list.conditions())) {
            if (condition.subqueries().isEmpty()
                    || pushedDown.contains(condition)
                    || !comparesCandidates()) continue;
            subqueries
                    .semiJoin(
                            condition,
                            Source.Derived.over(from, List.of(), false).query().withWhere(where))
                    .ifPresent(join -> list.replace(condition, join));
        }
        return list;
    }

    CandidatePlan planFrom(JoinList list, Goal goal) {
        return new FromPlanner(this, goal).plan(list);
    }

    /// Plans one pass over the rows of `source` for which `conditions` hold. They may read slots
    /// outside the source, which stay the same during the pass.
    CandidatePlan planSource(Source source, List<Conjunct> conditions, Goal goal) {
        countCandidate();
        return switch (source) {
            case Source.Stored stored ->
                    goal.cheapest(
                            new TablePlanner(this, stored, conditions, goal)
                                    .candidates(new BitSet()));
            case Source.Derived derived -> planDerived(derived, conditions, goal);
            case Source.Fixed fixed when VirtualTablePlanner.serves(fixed) ->
                    VirtualTablePlanner.plan(this, fixed, conditions);
            case Source.SetOperation operation ->
                    new SetOperationPlanner(this, operation).plan(conditions, goal);
            case Source.Fixed fixed -> filter(planFixed(fixed), conditions, source.slots());
            case Source.Join join when join.kind() == Source.JoinKind.FULL ->
                    filter(new FromPlanner(this, goal).fullJoin(join), conditions, source.slots());
            case Source.Join join -> planFrom(JoinList.of(join, conditions), goal);
        };
    }

    private CandidatePlan planFixed(Source.Fixed source) {
        double cost = estimates.costWithin(source.operator()) + source.rows() * Costs.RETURNED_ROW;
        return CandidatePlan.of(
                source.operator(),
                Estimate.of(source.rows(), estimator.width(source.slots()), 0, cost));
    }

    private CandidatePlan planDerived(Source.Derived source, List<Conjunct> conditions, Goal goal) {
        LogicalQuery query = source.query();
        var mover = new ConditionMover(this, query);
        List<Conjunct> inside = new ArrayList<>();
        List<Conjunct> outside = new ArrayList<>();
        for (Conjunct condition : conditions)
            mover.into(source, condition)
                    .ifPresentOrElse(inside::addAll, () -> outside.add(condition));
        double share = selectivity(source.slots()).of(outside);
        CandidatePlan rows =
                new SelectPlanner(this, query, inside, goal.withRows(goal.rows() / share))
                        .plan(mover.rankLimit(outside));
        if (source.isBarrier()) rows = Leakproof.sealed(rows);
        return rows.filter(outside, rows.estimate().filtered(share));
    }

    /// Keeps the rows that satisfy the conditions. `row` must be all slots that the input writes.
    CandidatePlan filter(CandidatePlan input, List<Conjunct> conditions, BitSet row) {
        if (conditions.isEmpty()) return input;
        List<Expression> tests = Conjunct.expressions(conditions);
        Estimate all = input.estimate();
        Estimate tested =
                all.plus(all.rows() * Costs.HANDLED_ROW + subqueries.cost(tests, all.rows()));
        return subqueries
                .prefetchFor(tests, input, row)
                .filter(
                        conditions,
                        all.atMostOne()
                                ? tested
                                : tested.filtered(selectivity(row).of(conditions)));
    }

    /// Sorts all rows. `row` must be all slots that are read later.
    CandidatePlan sort(CandidatePlan input, List<Ordering> order, BitSet row) {
        return CandidatePlan.of(
                new Sort(input.operator(), slots.usedAmong(row), order, false, slots.allocate()),
                input.estimate()
                        .blocked(Costs.sorting(input.estimate(), input.rows(), memoryBytes())),
                input);
    }

    /// `filterOnly`: the slots that nothing reads after the scan.
    TableColumns columnsOf(Source.Stored source, BitSet filterOnly) {
        var used = new BitSet();
        var unneeded = new BitSet();
        for (int i = 0; i < source.columns().size(); i++) {
            int slot = source.columns().get(i).slot();
            used.set(i, slots.isUsed(slot));
            unneeded.set(i, filterOnly.get(slot));
        }
        return new TableColumns(
                source.table(), source.alias(), SlotList.of(source.columns()), used, unneeded);
    }
}
