package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Limit;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.plan.Conjunct;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.SystemTime;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds the clauses of one SELECT, in PostgreSQL's order, so that the same error comes first.
/// VALUES and set operations are bound as a SELECT of all their columns.
final class SelectBinder {
    private static final Query.Select NO_CLAUSES =
            new Query.Select(
                    false, List.of(), List.of(), List.of(), null, List.of(), null, List.of());

    private final BindingState state;
    private final Scope outer;
    private final Query query;
    private final Query.Select select;
    private final boolean keepsUnknowns;
    private final BindingState.Mark mark;
    private final SelectCalls calls;
    private final LockingClauses locking;
    private @Nullable GroupingSetBinder groupingSets;

    SelectBinder(BindingState state, Scope outer, Query query, boolean keepsUnknowns) {
        this.state = state;
        this.outer = outer;
        this.query = query;
        this.select = query.body() instanceof Query.Select body ? body : NO_CLAUSES;
        this.keepsUnknowns = keepsUnknowns;
        this.mark = state.mark();
        this.calls = new SelectCalls(state, select.windows());
        this.locking = new LockingClauses(state, query.locking());
    }

    BoundQuery bindSelect() {
        var fromBinder = new FromBinder(state, outer, locking);
        boolean hasGroupingSets = GroupingSetBinder.isNeededFor(select);
        if (hasGroupingSets) fromBinder.separateColumns();
        BoundFrom from = fromBinder.bind(SystemTime.without(select.from()));
        var binder =
                new ExpressionBinder(
                        state, fromBinder.scopeOf(from.names()), Clause.SELECT_LIST, calls);
        if (hasGroupingSets) groupingSets = new GroupingSetBinder(binder, select);
        return bindClauses(
                binder,
                from,
                new TargetList(binder, new SelectListBinder(binder).bind(select.items())));
    }

    /// Adds ORDER BY and LIMIT to `rows`, which must have been bound after this binder was created.
    BoundQuery bindOver(BoundFrom rows) {
        locking.refuseWith(
                true, query.body() instanceof Query.Values ? "VALUES" : "UNION/INTERSECT/EXCEPT");
        rows.names().columns().forEach(column -> state.use(column.value()));
        var binder =
                new ExpressionBinder(
                        state, outer.nest(rows.names(), List.of()), Clause.SELECT_LIST, calls);
        return bindClauses(binder, rows, new TargetList(binder, rows.names().columns()));
    }

    private BoundQuery bindClauses(ExpressionBinder binder, BoundFrom from, TargetList targets) {
        BindingState.Mark beforeWhere = state.mark();
        List<Conjunct> where =
                Conjunct.split(
                        state.forPlanning(binder.in(Clause.WHERE).condition(select.where())));
        state.noteConditions(where, from.source(), beforeWhere);
        Expression having = binder.in(Clause.HAVING).condition(select.having());
        List<Integer> setKeys = groupingSets == null ? null : groupingSets.addKeysTo(targets);
        List<Integer> sortKeys = sortKeys(targets);
        List<Integer> groupKeys =
                setKeys != null
                        ? setKeys
                        : targets.resolve(flatten(select.groupBy()), Clause.GROUP_BY);
        List<Integer> distinctKeys =
                select.distinctOn().isEmpty()
                        ? distinctKeys(targets, sortKeys)
                        : distinctOnKeys(targets, sortKeys);
        Expression offset = rowCount(binder.in(Clause.OFFSET), query.offset());
        Expression count = rowCount(binder.in(Clause.LIMIT), query.limit());
        new WindowBinder(binder.in(Clause.WINDOW)).checkDefinitions();
        if (!keepsUnknowns) {
            targets.makeUnknownsText();
        }
        List<LogicalQuery.TableLock> locks = locks(from);
        LogicalQuery.Grouping grouping = grouping(from, targets, groupKeys, having);
        List<List<ProjectSet.SetCall>> setCalls =
                calls.takeSetCalls(NamedValue.values(targets.entries()));

        List<Compute.Output> outputs = new ArrayList<>();
        for (int i = 0; i < targets.entries().size(); i++) {
            targets.moveToSlot(i, sortKeys.contains(i)).ifPresent(outputs::add);
        }
        List<Ordering> order = order(targets, sortKeys);
        var distinct =
                select.distinct()
                        ? new LogicalQuery.Deduplication(
                                targets.values(distinctKeys), !select.distinctOn().isEmpty())
                        : null;
        var limit =
                query.limit() == null && query.offset() == null
                        ? null
                        : new Limit.Bounds(
                                count,
                                offset,
                                query.withTies() ? Ordering.values(order) : List.of());
        var logical =
                new LogicalQuery(
                        from.source(),
                        where,
                        grouping,
                        calls.windows(),
                        setCalls,
                        outputs,
                        order,
                        distinct,
                        locks,
                        limit,
                        state.isVolatileSince(mark));
        return new BoundQuery(logical, targets.outputs());
    }

    private List<Integer> sortKeys(TargetList targets) {
        List<Integer> keys =
                targets.resolve(
                        query.orderBy().stream().map(SortKey::expr).toList(), Clause.ORDER_BY);
        if (query.body() instanceof Query.SetOperation) {
            requireOutputs(
                    targets,
                    keys,
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "invalid UNION/INTERSECT/EXCEPT ORDER BY clause");
        }
        return keys;
    }

    private List<Ordering> order(TargetList targets, List<Integer> sortKeys) {
        List<Ordering> order = new ArrayList<>();
        for (SortKey key : query.orderBy()) {
            state.hasOrderBy = true;
            order.add(
                    SortKeys.ordering(
                            targets.value(sortKeys.get(order.size())), key, state.coercions));
        }
        return order;
    }

    /// `GROUP BY (a, b)` means `GROUP BY a, b`.
    private static List<Expr> flatten(List<Expr> groupBy) {
        List<Expr> items = new ArrayList<>();
        groupBy.forEach(item ->
                items.addAll(item instanceof Expr.Row row ? flatten(row.fields()) : List.of(item)));
        return items;
    }

    private List<Integer> distinctKeys(TargetList targets, List<Integer> sortKeys) {
        if (!select.distinct()) {
            return List.of();
        }
        requireOutputs(
                targets,
                sortKeys,
                SqlState.INVALID_COLUMN_REFERENCE,
                "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
        List<Integer> keys = IntStream.range(0, targets.outputs().size()).boxed().toList();
        keys.forEach(i ->
                targets.replace(i, state.coercions.groupable(targets.entries().get(i).operand())));
        return keys;
    }

    private List<Integer> distinctOnKeys(TargetList targets, List<Integer> sortKeys) {
        List<Integer> keys = targets.resolve(select.distinctOn(), Clause.DISTINCT_ON);
        List<Integer> leading = sortKeys.stream().takeWhile(keys::contains).toList();
        for (int i = 0; i < keys.size() && leading.size() < sortKeys.size(); i++) {
            if (!leading.contains(keys.get(i))) {
                throw new SqlException(
                                SqlState.INVALID_COLUMN_REFERENCE,
                                "SELECT DISTINCT ON expressions must match initial ORDER BY"
                                        + " expressions")
                        .at(Exprs.start(select.distinctOn().get(i)));
            }
        }
        return keys;
    }

    private static void requireOutputs(
            TargetList targets, List<Integer> keys, SqlState code, String message) {
        for (int key : keys) {
            if (!targets.isOutput(key)) {
                throw new SqlException(code, message).at(targets.entries().get(key).position());
            }
        }
    }

    private Expression rowCount(ExpressionBinder binder, @Nullable Expr expr) {
        String clause = binder.clause().label();
        return expr == null
                ? Constant.NULL
                : state.coercions.argumentOf(
                        clause, binder.rowIndependent(clause, expr), SqlType.INT8);
    }

    private List<LogicalQuery.TableLock> locks(BoundFrom from) {
        locking.refuseWith(select.distinct(), "DISTINCT clause");
        locking.refuseWith(!select.groupBy().isEmpty(), "GROUP BY clause");
        locking.refuseWith(select.having() != null, "HAVING clause");
        locking.refuseWith(!calls.aggregates().isEmpty(), "aggregate functions");
        locking.refuseWith(!calls.windows().isEmpty(), "window functions");
        locking.refuseWith(
                !calls.setCalls().isEmpty(), "set-returning functions in the target list");
        List<LogicalQuery.TableLock> locks = locking.finish(from.names());
        // A lock checks the conditions again.
        if (!locks.isEmpty())
            from.source().slots().stream()
                    .filter(state.slots::isUsed)
                    .forEach(state.slots::markUsed);
        return locks;
    }

    private LogicalQuery.@Nullable Grouping grouping(
            BoundFrom from, TargetList targets, List<Integer> keys, Expression having) {
        if (select.groupBy().isEmpty()
                && select.having() == null
                && calls.aggregates().isEmpty()
                && calls.groupingCalls().isEmpty()) {
            return null;
        }
        LogicalQuery.Grouping grouping =
                new GroupingBinder(calls, from.source(), targets, keys, groupingSets).bind(having);
        if (!calls.aggregates().isEmpty() && state.recursiveReference(mark).isPresent()) {
            throw new SqlException(
                            SqlState.INVALID_RECURSION,
                            "aggregate functions are not allowed in a recursive query's recursive"
                                    + " term")
                    .at(calls.positionOf(calls.aggregates().getFirst()));
        }
        return grouping;
    }
}
