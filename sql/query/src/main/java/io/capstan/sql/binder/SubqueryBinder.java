package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.CommonTableScan;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.plan.CandidatePlan;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.plan.Source;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Binds and plans one query inside an expression. If it is uncorrelated, it runs at most once per
/// execution.
final class SubqueryBinder {
    /// The values of IN form an array, which indexes and shards can use. If more are expected, they
    /// go to a hash table.
    private static final int MAX_EXPECTED_ARRAY_ROWS = 100_000;

    private final ExpressionBinder binder;
    private final BindingState state;

    private record Planned(
            Operator root,
            double rows,
            List<NamedValue> columns,
            List<SlotValue> outerReferences,
            boolean isVolatile,
            LogicalQuery query) {
        NamedValue onlyColumn() {
            if (columns.size() != 1) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR, "subquery must return only one column");
            }
            return columns.getFirst();
        }

        List<Operand> columnsFor(Comparand left) {
            if (columns.size() != left.fields().size()) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "subquery has too "
                                + (columns.size() > left.fields().size() ? "many" : "few")
                                + " columns");
            }
            return NamedValue.operands(columns);
        }
    }

    SubqueryBinder(ExpressionBinder binder) {
        this.binder = binder;
        this.state = binder.state();
    }

    NamedValue scalar(Expr.ScalarSubquery subquery) {
        try {
            Planned planned = plan(subquery.query());
            NamedValue column = planned.onlyColumn();
            return new NamedValue(
                    column.name(),
                    expression(Subquery.Kind.SCALAR, planned, column.value(), List.of()),
                    subquery.position());
        } catch (SqlException e) {
            throw e.at(subquery.position());
        }
    }

    /// The only row of the query, as a record.
    Expression row(Query query) {
        Planned planned = plan(query);
        return expression(
                Subquery.Kind.SCALAR,
                planned,
                CompositeBinder.rowOf(NamedValue.operands(planned.columns()), state.coercions),
                List.of());
    }

    Expression exists(Query query) {
        Planned planned = plan(query, true);
        Expression exists = expression(Subquery.Kind.EXISTS, planned, Constant.TRUE, List.of());
        return joinable(exists, planned, Constant.TRUE, false);
    }

    /// Tells the planner that `expression` asks whether a row passes the test, or whether none
    /// does.
    private Expression joinable(
            Expression expression, Planned planned, Expression test, boolean negated) {
        state.planner
                .subqueries()
                .noteExistence(
                        expression,
                        planned.query(),
                        NamedValue.slots(planned.columns()).toSet(),
                        !planned.outerReferences().isEmpty(),
                        test,
                        negated);
        return expression;
    }

    Expression array(Query query) {
        Planned planned = plan(query);
        return expression(Subquery.Kind.ARRAY, planned, planned.onlyColumn().value(), List.of());
    }

    Expression comparedRow(String symbol, Comparand left, Query query) {
        return compared(Subquery.Kind.SCALAR, symbol, left, plan(query));
    }

    Expression quantified(Expr.SubqueryComparison comparison) {
        Planned planned = runOnce(plan(comparison.query()));
        Comparand left = Comparand.bind(binder, comparison.left());
        Expression result = quantified(comparison, left, planned);
        boolean isMembership = comparison.operator().equals(comparison.all() ? "<>" : "=");
        if (!isMembership
                || usesUserOperator(comparison, left, planned)
                || left.fields().stream().anyMatch(field -> field.type().isUnknown()))
            return result;
        Expression equal =
                new ComparisonBinder(binder)
                        .compareRows(
                                FunctionCatalog.builtIn("="),
                                left.fields(),
                                planned.columnsFor(left));
        return joinable(result, planned, equal, comparison.all());
    }

    /// A query that locks or limits its rows may give others when it runs again. With a copy of its
    /// rows, `(a, b) IN (query)` can become a join all the same. A single column becomes an array.
    private Planned runOnce(Planned planned) {
        if (planned.columns().size() < 2
                || !planned.outerReferences().isEmpty()
                || (!planned.isVolatile() && planned.query().limit() == null)) return planned;
        List<NamedValue> columns =
                planned.columns().stream()
                        .map(column ->
                                column.with(
                                        state.use(
                                                state.newColumn(
                                                        "subquery", column.name(), column.type()))))
                        .toList();
        var copy =
                new CommonTableScan(
                        "subquery",
                        new Subplan(planned.root(), NamedValue.values(planned.columns())),
                        state.slots.newCache(new BitSet()),
                        NamedValue.slots(columns));
        Source rows = BoundFrom.unnamed(copy, planned.rows(), columns, new BitSet()).source();
        return new Planned(
                copy,
                planned.rows(),
                columns,
                List.of(),
                false,
                Source.Derived.over(rows, List.of(), false).query());
    }

    /// A user's `<>` need not be the opposite of any `=`.
    private boolean usesUserOperator(
            Expr.SubqueryComparison comparison, Comparand left, Planned planned) {
        List<Operand> columns = planned.columnsFor(left);
        for (int i = 0; i < columns.size(); i++) {
            var operator =
                    binder.scope()
                            .namespace()
                            .functions()
                            .operator(
                                    comparison.operator(),
                                    left.fields().get(i).type(),
                                    columns.get(i).type());
            if (operator.definition().body() instanceof UserRoutine.Body) return true;
        }
        return false;
    }

    private Expression quantified(
            Expr.SubqueryComparison comparison, Comparand left, Planned planned) {
        List<Operand> columns = planned.columnsFor(left);
        if (planned.outerReferences().isEmpty()
                && columns.size() == 1
                && planned.rows() <= MAX_EXPECTED_ARRAY_ROWS
                && ComparisonBinder.isElementType(columns.getFirst().type())) {
            Operand column = columns.getFirst();
            Operand array =
                    column.with(
                            expression(
                                    Subquery.Kind.CANDIDATES, planned, column.value(), List.of()));
            return new ComparisonBinder(binder)
                    .quantified(
                            comparison.operator(),
                            left.fields().getFirst(),
                            comparison.all(),
                            array);
        }
        return compared(
                comparison.all() ? Subquery.Kind.ALL : Subquery.Kind.ANY,
                comparison.operator(),
                left,
                planned);
    }

    private Expression compared(
            Subquery.Kind kind, String symbol, Comparand left, Planned planned) {
        var repeated = new RepeatedOperands(state);
        List<Operand> fields = left.map(repeated::share).fields();
        Expression test =
                new ComparisonBinder(binder).compareRows(symbol, fields, planned.columnsFor(left));
        Planned rows =
                planned.outerReferences().isEmpty() ? materialize(kind, planned, test) : planned;
        return repeated.around(expression(kind, rows, test, fields));
    }

    private Planned materialize(Subquery.Kind kind, Planned planned, Expression test) {
        Operator held =
                state.planner
                        .subqueries()
                        .keepRows(planned.root(), NamedValue.slots(planned.columns()), kind, test);
        return new Planned(
                held, planned.rows(), planned.columns(), List.of(), false, planned.query());
    }

    private Planned plan(Query query) {
        return plan(query, false);
    }

    private Planned plan(Query query, boolean onlyExistence) {
        if (!binder.clause().allowsSubqueries()) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot use subquery in " + binder.clause().singularLabel());
        }
        BindingState.Mark mark = state.mark();
        state.descend(1);
        BoundQuery bound =
                state.bindSubquery(
                        binder, () -> new QueryBinder(state, binder.scope()).bind(query));
        state.ascend(1);
        WithBinder.refuseRecursion(state, mark, "within a subquery");
        LogicalQuery logical =
                onlyExistence
                        ? state.slots.reduceToExistence(
                                bound.query(), state.planner.estimates().assumptions())
                        : bound.query();
        CandidatePlan plan =
                state.planner.plan(logical, onlyExistence ? 1 : Double.POSITIVE_INFINITY);
        return new Planned(
                plan.operator(),
                plan.rows(),
                onlyExistence ? List.of() : bound.columns(),
                state.outerReferences(mark),
                logical.isVolatile(),
                logical);
    }

    private Expression expression(
            Subquery.Kind kind, Planned planned, Expression output, List<Operand> compared) {
        List<Expression> operands = new ArrayList<>();
        compared.forEach(operand -> operands.add(operand.value()));
        operands.addAll(planned.outerReferences());
        Volatility volatility =
                planned.isVolatile() && !operands.isEmpty()
                        ? Volatility.VOLATILE
                        : Volatility.STABLE;
        var subquery =
                new Subquery(
                        state.nextSubqueryNumber(),
                        kind,
                        planned.root(),
                        output,
                        operands,
                        volatility,
                        state.slots.allocate(),
                        state.slots.allocate());
        return operands.isEmpty()
                ? new CachedExpression(subquery, state.slots.allocate())
                : subquery;
    }
}
