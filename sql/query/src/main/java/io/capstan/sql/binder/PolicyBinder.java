package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.Conjunct;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowPolicies;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Binds the policies of row-level security into one statement.
public final class PolicyBinder {
    /// One condition for the rows that a statement writes. `policy` is empty for the permissive
    /// ones.
    public record Check(String policy, RowExpression test) {}

    /// What the policies of a table were when the statement was bound.
    record Key(int tableOid, Object value) {}

    private final BindingState state;
    private final Optional<PlanningContext> context;
    private final List<Key> keys = new ArrayList<>();

    /// The tables whose policies are being bound.
    private final List<Integer> open = new ArrayList<>();

    /// Without a context, no policies are bound, and the statement fails to run where some apply.
    PolicyBinder(BindingState state, Optional<PlanningContext> context) {
        this.state = state;
        this.context = context;
    }

    boolean isOff() {
        return context.isEmpty();
    }

    /// Whether it is inside a policy of a table that the other has met.
    boolean isBindingAnyOf(PolicyBinder other) {
        return other.keys.stream().anyMatch(key -> open.contains(key.tableOid()));
    }

    List<Key> keys() {
        return List.copyOf(keys);
    }

    /// Empty if the role may use all rows.
    public Optional<RowPolicies> of(Relation relation, int viewOid) {
        Object key =
                context.isPresent() && relation instanceof BaseTable
                        ? context.get().policyKey(relation.oid())
                        : null;
        if (key == null) return Optional.empty();
        keys.add(new Key(relation.oid(), key));
        return context.orElseThrow().policiesOf((BaseTable) relation, viewOid);
    }

    /// The table as far as the policies for all these commands show it.
    Source.Stored guarded(Source.Stored source, int viewOid, List<SqlPrivilege> commands) {
        RowPolicies policies = of(source.table(), viewOid).orElse(null);
        if (policies == null) return source;
        List<Conjunct> conditions = new ArrayList<>();
        for (SqlPrivilege command : commands)
            for (RowPolicies.Rule rule : policies.rules(command, false))
                conditions.addAll(
                        Conjunct.split(
                                state.forPlanning(bind(rule, source.table(), source.columns()))));
        return source.behind(conditions);
    }

    /// Conditions over a row of the table. `forNewRows` asks for WITH CHECK instead of USING.
    public List<Check> checks(
            RowPolicies policies, BaseTable table, SqlPrivilege command, boolean forNewRows) {
        List<SlotValue> row = state.newColumns(table.name(), table.columns());
        return policies.rules(command, forNewRows).stream()
                .map(rule ->
                        new Check(
                                rule.name(),
                                new RowExpression(bind(rule, table, row), SlotList.of(row))))
                .toList();
    }

    private Expression bind(RowPolicies.Rule rule, BaseTable table, List<SlotValue> row) {
        if (rule.alternatives().isEmpty()) return new Constant(false, SqlType.BOOL);
        List<NamedValue> columns = ScopeTable.visible(table.columns(), row, table.oid());
        ScopeTable own =
                new ScopeTable(
                                table.name(),
                                table,
                                columns,
                                columns,
                                ScopeTable.WholeRow.RECORD,
                                null)
                        .withSystemColumns(table, row);

        if (open.contains(table.oid()) && rule.hasSubquery())
            throw SqlErrors.of(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "infinite recursion detected in policy for relation \"%s\"",
                    table.name());
        open.add(table.oid());
        try {
            List<Expression> alternatives =
                    rule.alternatives().stream()
                            .map(each ->
                                    new ExpressionBinder(
                                                    state,
                                                    Scope.root(each.names())
                                                            .nest(VisibleNames.of(own), List.of()),
                                                    Clause.POLICY)
                                            .condition(each.expr()))
                            .toList();
            return alternatives.size() == 1
                    ? alternatives.getFirst()
                    : new LogicalExpression.Or(alternatives);
        } catch (SqlException error) {
            throw error.withoutPosition();
        } finally {
            open.removeLast();
        }
    }
}
