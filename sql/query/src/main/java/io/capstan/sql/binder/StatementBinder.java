package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.View;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Binds and plans the parts of one statement. They share its parameters and slots, so call
/// [#finish] after the last part. The results are immutable, and valid while the schema and the
/// search path stay the same.
public final class StatementBinder {
    private final BindingState state;
    private final Scope scope;

    /// The type of a parameter is inferred if it is not declared, or declared as `unknown`.
    public StatementBinder(
            Namespace namespace,
            List<SqlType> declaredParameterTypes,
            ModificationBinder modifications) {
        this(
                new BindingState(
                        namespace,
                        new ParameterTypes(declaredParameterTypes, ParameterTypes.MAX_PARAMETERS),
                        modifications),
                Scope.root(namespace));
    }

    StatementBinder(BindingState state, Scope scope) {
        this.state = state;
        this.scope = scope;
    }

    public static StatementBinder withoutParameters(
            Namespace namespace, ModificationBinder modifications) {
        return new StatementBinder(
                new BindingState(namespace, new ParameterTypes(List.of(), 0), modifications),
                Scope.root(namespace));
    }

    /// A binder for what a definition contains, which has no parameters and changes no rows.
    public static StatementBinder forDefinitions(Namespace names) {
        return withoutParameters(
                names,
                (_, _) -> {
                    throw SqlException.unsupported(
                            "a data-modifying statement inside a definition");
                });
    }

    /// A binder for the same statement, in which the names of its WITH clause are visible.
    public StatementBinder with(Dml statement) {
        return new StatementBinder(
                state,
                WithBinder.bind(
                        state, scope, statement.with(), DmlQueries.withSameReads(statement)));
    }

    public QueryPlan query(Query query) {
        BoundQuery bound = new QueryBinder(state, scope).bind(query);
        return new QueryPlan(NamedValue.describe(bound.columns()), bound.plan(state.planner));
    }

    /// Binds a query without planning it.
    List<OutputColumn> columnsOf(Query query) {
        return NamedValue.describe(new QueryBinder(state, scope).bind(query).columns());
    }

    /// Makes the variables of a routine visible. Call it first.
    public StatementBinder withVariables(@Nullable Variables variables) {
        if (variables != null) state.useVariables(variables, scope);
        return this;
    }

    /// For a statement that will run. Call it first.
    ///
    /// @param values those of the parameters, if the plan need only serve similar ones
    /// @param bodies by oid, the routines that may be inlined
    public StatementBinder forRunning(
            @Nullable Object @Nullable [] values,
            IntFunction<Optional<InlinedFunctions.Body>> bodies) {
        state.planner.estimates().assumptions().useValues(values);
        state.inlined.use(bodies);
        return this;
    }

    /// An expression that needs no query around it, and the slots of its executions.
    public record Direct(
            Expression expression,
            SqlType type,
            int slotCount,
            boolean readsSnapshot,
            List<Integer> namedRoutines) {}

    /// Null if the expression has an aggregate, window or set-returning call.
    public @Nullable Direct direct(Expr expr) {
        var binder = new ExpressionBinder(state, scope, Clause.SELECT_LIST);
        Expression value = state.coercions.textIfUnknown(binder.operand(expr));
        SelectCalls calls = binder.calls();
        boolean isPlain =
                calls.aggregates().isEmpty()
                        && calls.windows().isEmpty()
                        && calls.setCalls().isEmpty();
        return isPlain
                ? new Direct(
                        value,
                        value.type(),
                        state.slots.count(),
                        state.called().snapshotReaders(),
                        namedRoutines())
                : null;
    }

    public BoundProcedure procedure(Expr.FunctionCall call) {
        try {
            return new RoutineBinder(new ExpressionBinder(state, scope, Clause.CALL_ARGUMENT), call)
                    .procedure();
        } catch (SqlException error) {
            throw error.at(call.position());
        }
    }

    public Expression parameterDefault(Expr expr, DeclaredType type) {
        Operand value = new ExpressionBinder(state, scope, Clause.COLUMN_DEFAULT).operand(expr);
        return type instanceof DeclaredType.Concrete(SqlType concrete)
                ? state.coercions.argumentOf("DEFAULT", value, concrete)
                : value.value();
    }

    /// The statement runs defaults or checks with these calls.
    public void noteCalls(CalledFunctions called) {
        state.noteCalls(called);
    }

    /// The statement runs triggers, which may write.
    public void noteVolatileRoutine() {
        state.noteRoutine(Volatility.VOLATILE);
    }

    public CursorQuery cursorQuery(Query query) {
        return CursorQuery.of(new QueryBinder(state, scope).bind(query), state);
    }

    /// The query of a view. This binder must have the view's namespace.
    public QueryPlan viewQuery(View view) {
        return state.bindView(
                view,
                () -> query(view.query()),
                plan -> plan.columns().stream().map(OutputColumn::type).toList());
    }

    /// The rows of INSERT, converted for `targets`, with [RowMarkers#DEFAULT] for DEFAULT. Without
    /// a column list, `written` is empty, and the rows may be shorter than `targets`.
    public QueryPlan insertSource(Query query, List<Column> targets, List<Name> written) {
        return new InsertSourceBinder(state, scope, targets, written).bind(query);
    }

    /// The rows that UPDATE or DELETE changes.
    public TargetPlan target(
            TargetRelation target,
            String alias,
            List<FromItem> from,
            @Nullable Expr where,
            RowLock lock) {
        return new TargetBinder(state, scope, target, alias).plan(from, where, lock);
    }

    public MergeJoinPlan merge(TargetRelation target, String alias, Dml.Merge merge) {
        return new TargetBinder(state, scope, target, alias).merge(merge);
    }

    /// The WHERE of each of the target's views, over rows of its base relation.
    public List<RowExpression> viewConditions(TargetRelation target) {
        List<SlotValue> row = state.newColumns(target.base().name(), target.base().columns());
        return new TargetBinder(state, scope, target, target.named().name())
                .see(row).conditions().stream()
                        .map(condition -> new RowExpression(condition, SlotList.of(row)))
                        .toList();
    }

    /// Makes each run of the statement check the privilege.
    public void require(Need need) {
        state.needs.add(need);
    }

    /// The numbers of the columns of a target that the parts so far read: of the relation that the
    /// statement names, or of its base.
    public List<Integer> columnsRead(TargetRelation target, boolean ofBase) {
        return state.needs.columnsRead(target, ofBase);
    }

    /// The numbers of the columns that a view reads of the relation below it.
    public List<Integer> columnsRead(UpdatableView view) {
        return view.columnsRead(scope.namespace());
    }

    public PolicyBinder policies() {
        return state.policies;
    }

    /// For a query that runs, although it is bound with the names of a view.
    public StatementBinder withPoliciesOf(Namespace session) {
        state.policies = new PolicyBinder(state, session.planning());
        return this;
    }

    /// For a query that is only checked or stored, and does not run.
    public StatementBinder withoutPolicies() {
        state.policies = new PolicyBinder(state, Optional.empty());
        return this;
    }

    public RowScope emptyScope() {
        return new RowScope(state, scope, VisibleNames.NONE, SlotList.of(List.of()));
    }

    public RowScope scope(String alias, BaseTable table) {
        return emptyScope().and(alias, table, table.columns());
    }

    public RowScope scope(String alias, List<Column> columns) {
        return emptyScope().and(alias, columns);
    }

    /// The relations that the parts so far name themselves, without those behind views.
    public List<Relation> namedRelations() {
        return state.namedRelations();
    }

    /// The oids of the types, routines and collations that the parts so far use.
    public List<Integer> usedObjects() {
        return state.usedObjects();
    }

    /// The oids of the routines that the parts so far name. They need USAGE of their schemas.
    public List<Integer> namedRoutines() {
        return List.copyOf(state.needs.namedOids());
    }

    public TypeUses typeUses() {
        return state.typeUses;
    }

    /// Whether the parts so far read the column at this position of a stored table.
    public boolean readsColumn(int tableOid, int position) {
        return state.readsColumn(tableOid, position);
    }

    /// Whether one of the parts so far has AS OF SYSTEM TIME.
    public boolean readsThePast() {
        return state.planner.estimates().hasExpired();
    }

    public BoundStatement finish() {
        return state.finish();
    }
}
