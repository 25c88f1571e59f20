package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.Conjunct;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.View;
import io.capstan.sql.syntax.CurrentOf;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds the target of INSERT, UPDATE, DELETE or MERGE. The columns of an updatable view become
/// expressions over a row of its table, so everything after binding works with such rows.
record TargetBinder(BindingState state, Scope scope, TargetRelation target, String alias) {
    /// A row of the base relation as the statement sees it.
    ///
    /// @param conditions the WHERE of each view, in the order of the views
    record Seen(VisibleNames names, List<Expression> conditions) {}

    /// The rows that UPDATE or DELETE changes.
    TargetPlan plan(List<FromItem> from, @Nullable Expr where, RowLock lock) {
        state.descend(1);
        // A view's own slots are in no particular order, so its rows are copied to these.
        List<SlotValue> viewRow =
                target.base() instanceof View view ? state.newColumns(alias, view.columns()) : null;
        var fromBinder = new FromBinder(state, scope, new LockingClauses(state, List.of()));
        BoundFrom base = base(fromBinder);
        List<? extends Expression> values =
                base.source() instanceof Source.Stored stored
                        ? stored.columns()
                        : NamedValue.values(base.names().columns());
        Seen seen = target.views().isEmpty() ? new Seen(base.names(), List.of()) : see(values);
        if (target.views().isEmpty()) state.needs.noteTarget(target, values, values);
        base = behindBarriers(base, seen.conditions());
        BoundFrom table = base;
        BoundFrom others = from.isEmpty() ? null : fromBinder.bind(from);
        BoundFrom all = new BoundFrom(base.source(), seen.names());
        if (others != null) all = all.crossJoin(others);
        List<Conjunct> conditions = new ArrayList<>();
        seen.conditions()
                .reversed()
                .forEach(condition -> conditions.addAll(Conjunct.split(condition)));
        var binder = new ExpressionBinder(state, fromBinder.scopeOf(all.names()), Clause.WHERE);
        conditions.addAll(
                Conjunct.split(
                        CurrentOf.cursorName(where)
                                .map(name -> currentOf(binder, name, table))
                                .orElseGet(() -> state.forPlanning(binder.condition(where)))));
        state.ascend(1);
        // SET and RETURNING are bound later, and may read any column.
        var row = (BitSet) all.source().slots().clone();
        row.stream().forEach(state.slots::markUsed);
        if (viewRow == null)
            return planOf(
                    state.planner.planTarget(
                            (Source.Stored) base.source(), all.source(), conditions, lock),
                    all.names(),
                    row);
        row.or(SlotList.of(viewRow).toSet());
        List<Compute.Output> copies =
                IntStream.range(0, viewRow.size())
                        .mapToObj(i ->
                                new Compute.Output(state.use(values.get(i)), viewRow.get(i).slot()))
                        .toList();
        VisibleNames names = see(viewRow).names();
        return planOf(
                new Compute(state.planner.planRows(all.source(), conditions), copies),
                others == null ? names : names.concat(others.names()),
                row);
    }

    /// The conditions of a view with `security_barrier` are checked before any that could leak a
    /// row.
    private BoundFrom behindBarriers(BoundFrom base, List<Expression> conditions) {
        if (!(base.source() instanceof Source.Stored table)
                || target.views().stream()
                        .noneMatch(level -> scope.namespace().isBarrier(level.view()))) return base;
        Source.Stored guarded = table;
        for (Expression condition : conditions.reversed())
            guarded = guarded.behind(Conjunct.split(condition));
        return new BoundFrom(guarded, base.names());
    }

    private Expression currentOf(ExpressionBinder binder, Expr cursor, BoundFrom base) {
        if (target.views().isEmpty() && base.source() instanceof Source.Stored table)
            return CursorKey.condition(binder, cursor, table);
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, "WHERE CURRENT OF on a view is not implemented");
    }

    /// Joins each row of MERGE's source with its rows of the target.
    MergeJoinPlan merge(Dml.Merge merge) {
        state.descend(1);
        var fromBinder = new FromBinder(state, scope, new LockingClauses(state, List.of()));
        BoundFrom table = base(fromBinder);
        List<SlotValue> row = ((Source.Stored) table.source()).columns();
        state.needs.noteTarget(target, row, row);
        BoundFrom source = fromBinder.bind(List.of(merge.source()));
        for (ScopeTable other : source.names().tables()) {
            if (other.name().equals(alias))
                throw SqlErrors.of(
                                SqlState.DUPLICATE_ALIAS,
                                "name \"%s\" specified more than once",
                                alias)
                        .withDetail("The name is used both as MERGE target table and data source.");
        }
        VisibleNames both = table.names().concat(source.names());
        Expression on =
                new ExpressionBinder(state, fromBinder.scopeOf(both), Clause.JOIN)
                        .condition(merge.on());
        state.ascend(1);
        boolean keepsUnmatched = merge.clauses().stream().anyMatch(clause -> !clause.matched());
        Source joined =
                Source.join(
                        keepsUnmatched ? Source.JoinKind.LEFT : Source.JoinKind.INNER,
                        source.source(),
                        table.source(),
                        on);
        joined.slots().stream().forEach(state.slots::markUsed);
        SlotList slots = SlotList.of(joined.slots());
        return new MergeJoinPlan(
                planOf(state.planner.planRows(joined, List.of()), both, joined.slots()),
                new RowScope(
                        state,
                        scope.nest(VisibleNames.NONE, table.names().tables()),
                        source.names(),
                        slots),
                new RowExpression(on, slots));
    }

    private TargetPlan planOf(Operator rows, VisibleNames names, BitSet row) {
        return new TargetPlan(
                rows, SlotList.of(row), new RowScope(state, scope, names, SlotList.of(row)));
    }

    private BoundFrom base(FromBinder fromBinder) {
        var named =
                new FromItem.Alias(
                        target.views().isEmpty() ? alias : target.base().name(), List.of());
        var place = new FromBinder.Place(VisibleNames.NONE, false);
        // Below a view, the statement cannot name it.
        FromBinder binder =
                target.views().isEmpty()
                        ? fromBinder
                        : new FromBinder(state, scope, new LockingClauses(state, List.of()));
        return target.base() instanceof View view
                ? binder.view(view, named, place)
                : binder.storedTable(
                        (BaseTable) target.base(),
                        named,
                        place,
                        target.viewOid(),
                        target.policyCommands());
    }

    /// `baseRow` has a value for each column of the base relation.
    Seen see(List<? extends Expression> baseRow) {
        List<? extends Expression> values = baseRow;
        List<Expression> conditions = new ArrayList<>();
        for (UpdatableView level : target.views().reversed()) {
            FromItem.Alias given = level.select().from().getFirst().alias();
            // The base has more hidden columns if it stands for its descendants too.
            Relation relation =
                    conditions.isEmpty() && values.size() != level.below().columns().size()
                            ? target.base()
                            : level.below();
            VisibleNames below =
                    names(
                            relation,
                            given == null
                                    ? new FromItem.Alias(level.below().name(), List.of())
                                    : given,
                            values);
            var binder =
                    new ExpressionBinder(
                            state,
                            Scope.root(scope.namespace().forView(level.view()))
                                    .nest(below, List.of()),
                            Clause.SELECT_LIST);
            try {
                values =
                        new SelectListBinder(binder)
                                .bind(level.select().items()).stream()
                                        .map(column ->
                                                state.coercions.textIfUnknown(column.operand()))
                                        .toList();
                conditions.addFirst(binder.in(Clause.WHERE).condition(level.select().where()));
            } catch (SqlException e) {
                throw e.withoutPosition();
            }
        }
        state.needs.noteTarget(target, values, baseRow);
        return new Seen(
                names(target.named(), new FromItem.Alias(alias, List.of()), values), conditions);
    }

    private static VisibleNames names(
            Relation relation, FromItem.Alias alias, List<? extends Expression> values) {
        List<NamedValue> fields = ScopeTable.visible(relation.columns(), values, relation.oid());
        List<NamedValue> columns =
                NamedValue.rename(fields, alias.columns(), "table \"" + alias.name() + "\"");
        var table =
                new ScopeTable(
                        alias.name(), relation, columns, fields, ScopeTable.WholeRow.RECORD, null);
        return VisibleNames.of(
                relation instanceof BaseTable stored
                        ? table.withSystemColumns(stored, values)
                        : table);
    }
}
