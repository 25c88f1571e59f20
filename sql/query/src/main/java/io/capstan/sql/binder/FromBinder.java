package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.relation.View;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Binds one FROM clause, from left to right.
final class FromBinder {
    private final BindingState state;
    private final Scope outer;
    private final LockingClauses locking;
    private final List<ScopeTable> tablesSoFar = new ArrayList<>();
    private boolean separatesColumns;

    /// The surroundings of an item.
    ///
    /// @param lateral what it may refer to if it is LATERAL
    /// @param nullable whether an outer join may replace its row by nulls
    record Place(VisibleNames lateral, boolean nullable) {
        ScopeTable.WholeRow wholeRow() {
            return nullable ? ScopeTable.WholeRow.RECORD_OR_NULL : ScopeTable.WholeRow.RECORD;
        }
    }

    FromBinder(BindingState state, Scope outer, LockingClauses locking) {
        this.state = state;
        this.outer = outer;
        this.locking = locking;
    }

    /// Two outputs of a subquery usually share a slot if they are the same column. Grouping sets
    /// need a slot for each, to clear one and keep the other.
    void separateColumns() {
        separatesColumns = true;
    }

    Scope scopeOf(VisibleNames visible) {
        return outer.nest(visible, List.copyOf(tablesSoFar));
    }

    BoundFrom bind(List<FromItem> items) {
        BoundFrom all = null;
        for (FromItem item : items) {
            BoundFrom next =
                    bind(item, new Place(all == null ? VisibleNames.NONE : all.names(), false));
            all = all == null ? next : all.crossJoin(next);
        }
        return all == null ? new BoundFrom(Source.oneRow(), VisibleNames.NONE) : all;
    }

    BoundFrom bind(FromItem item, Place place) {
        BoundFrom bound = bindItem(item, place);
        state.viewText(outer).ifPresent(text -> text.meaning.noteItem(item, bound));
        return bound;
    }

    private BoundFrom bindItem(FromItem item, Place place) {
        state.countTable();
        return switch (item) {
            case FromItem.Table table ->
                    table.sample() == null
                            ? tableName(table, place)
                            : new SampleBinder(
                                            new ExpressionBinder(
                                                    state,
                                                    scopeOf(place.lateral()),
                                                    Clause.FROM_FUNCTION),
                                            table.sample())
                                    .apply(tableName(table, place), table.name());
            case FromItem.Subquery subquery -> subquery(subquery, place);
            case FromItem.Function function -> function(function, place);
            case FromItem.Join join -> join(join, place);
        };
    }

    private BoundFrom subquery(FromItem.Subquery item, Place place) {
        Scope scope = scopeOf(item.lateral() ? place.lateral() : VisibleNames.NONE);
        return named(derived(item.query(), scope, item.alias(), place), item.alias(), place);
    }

    private BoundFrom join(FromItem.Join join, Place place) {
        state.descend(1);
        BoundFrom joined = new JoinBinder(state, this, join).bind(place);
        state.ascend(1);
        if (join.alias() == null) {
            return joined;
        }
        locking.refuseNaming(join.alias().name(), "a join");
        // As in PostgreSQL 15, the whole row of a join is never NULL.
        return register(joined, join.alias(), null, List.of(), ScopeTable.WholeRow.RECORD);
    }

    private BoundFrom tableName(FromItem.Table item, Place place) {
        QualifiedName name = item.name();
        FromItem.Alias alias =
                item.alias() != null ? item.alias() : new FromItem.Alias(name.name(), List.of());
        Optional<CommonTable> common =
                name.schema() == null ? outer.commonTable(name.name()) : Optional.empty();
        if (common.isPresent()) {
            locking.refuseNaming(alias.name(), "a WITH query");
            return named(commonTable(common.get(), name.position()), alias, place);
        }
        Relation relation = find(name);
        state.noteRelation(relation, outer.namespace());
        state.viewText(outer).ifPresent(text -> text.table(name, relation));
        int viewOid = outer.namespace().viewOid();
        boolean locks = locking.locks(alias.name(), place.nullable());
        if (locks && !(relation instanceof VirtualTable))
            state.needs.add(
                    new Need(relation, SqlPrivilege.UPDATE.bit(), List::of, viewOid, false));
        BoundFrom rows =
                switch (relation) {
                    case VirtualTable table -> virtualTable(table, alias, place);
                    case BaseTable table ->
                            storedTable(
                                    name.only() ? table : table.withDescendants(),
                                    alias,
                                    place,
                                    viewOid,
                                    locks
                                            ? List.of(SqlPrivilege.UPDATE, SqlPrivilege.SELECT)
                                            : List.of(SqlPrivilege.SELECT));
                    case View view -> view(view, alias, place);
                };
        if (rows.source() instanceof Source.Stored stored)
            state.needs.addSelect(
                    stored.table(), stored.columns(), viewOid, state.policies.isOff());
        else
            state.needs.addSelect(
                    relation, NamedValue.values(rows.names().columns()), viewOid, false);
        return rows;
    }

    private Relation find(QualifiedName name) {
        try {
            if (name.database() != null && !outer.namespace().isCurrentDatabase(name.database())) {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cross-database references are not implemented: \"" + name + "\"");
            }
            Variables variables = name.schema() == null ? state.variablesIn(outer) : null;
            Optional<Relation> transition =
                    variables == null ? Optional.empty() : variables.table(name.name());
            if (transition.isPresent()) return transition.get();
            return outer.namespace()
                    .relation(name.schema(), name.name())
                    .orElseThrow(() ->
                            new SqlException(
                                    SqlState.UNDEFINED_TABLE,
                                    "relation \"" + name + "\" does not exist"));
        } catch (SqlException e) {
            throw e.at(name.position());
        }
    }

    /// It has only the rows that the policies for all of `commands` allow.
    BoundFrom storedTable(
            BaseTable table,
            FromItem.Alias alias,
            Place place,
            int viewOid,
            List<SqlPrivilege> commands) {
        List<SlotValue> values = state.newColumns(alias.name(), table.columns());
        Source.Stored source =
                state.policies.guarded(
                        new Source.Stored(table, alias.name(), values, SlotList.of(values).toSet()),
                        viewOid,
                        commands);
        locking.lock(source, place.nullable());
        state.noteStored(source);
        // A list of aliases relies on the positions of its columns.
        values.stream().limit(alias.columns().size()).forEach(state::use);
        return relation(table, source, values, alias, place);
    }

    private BoundFrom virtualTable(VirtualTable table, FromItem.Alias alias, Place place) {
        locking.refuseFor(table, alias.name());
        List<SlotValue> values = state.newColumns(alias.name(), table.columns());
        var scan =
                new SourceOperator.OfVirtualTable(
                        table, SlotList.of(values), state.virtualTableSlot(table));
        return relation(
                table,
                new Source.Fixed(
                        scan,
                        (double) TableStatistics.UNKNOWN.rows(),
                        scan.slots().toSet(),
                        new BitSet()),
                values,
                alias,
                place);
    }

    BoundFrom view(View view, FromItem.Alias alias, Place place) {
        Scope scope = Scope.root(outer.namespace().forView(view));
        BoundFrom rows;
        try {
            rows =
                    state.typeUses.insideView(() ->
                            state.bindView(
                                    view,
                                    () -> derived(view.query(), scope, alias, place),
                                    bound ->
                                            bound.names().columns().stream()
                                                    .map(NamedValue::type)
                                                    .toList()));
        } catch (SqlException e) {
            throw e.withoutPosition();
        }
        return relation(
                view,
                outer.namespace().isBarrier(view)
                        ? ((Source.Derived) rows.source()).asBarrier()
                        : rows.source(),
                NamedValue.values(rows.names().columns()),
                alias,
                place);
    }

    /// `values` has one for each column of the relation.
    private BoundFrom relation(
            Relation relation,
            Source source,
            List<? extends Expression> values,
            FromItem.Alias alias,
            Place place) {
        List<NamedValue> added = new ArrayList<>();
        for (int i = 0; i < relation.columns().size(); i++) {
            Column column = relation.columns().get(i);
            if (column.isAddedLater() && state.followsRelation()) {
                added.add(new NamedValue(column.name(), values.get(i), SqlException.NO_POSITION));
            }
        }
        var names =
                new VisibleNames(
                        List.of(), ScopeTable.visible(relation.columns(), values, relation.oid()));
        return register(new BoundFrom(source, names), alias, relation, added, place.wholeRow());
    }

    private BoundFrom derived(Query query, Scope scope, FromItem.Alias alias, Place place) {
        return derived(locking.pushInto(query, alias.name(), place.nullable()), scope);
    }

    private BoundFrom derived(Query query, Scope scope) {
        BindingState.Mark mark = state.mark();
        BoundQuery bound = new QueryBinder(state, scope).bind(query);
        state.slots.markOutputsUnused(bound.query());
        var source =
                new Source.Derived(
                        bound.query(),
                        NamedValue.slots(bound.columns()).toSet(),
                        state.dependencies(mark));
        var rows = new BoundFrom(source, new VisibleNames(List.of(), bound.columns()));
        return separatesColumns ? withSeparateColumns(rows, bound.query().isVolatile()) : rows;
    }

    private BoundFrom withSeparateColumns(BoundFrom rows, boolean isVolatile) {
        var seen = new BitSet();
        List<Compute.Output> copies = new ArrayList<>();
        List<NamedValue> columns = new ArrayList<>(rows.names().columns());
        for (int i = 0; i < columns.size(); i++) {
            if (!(columns.get(i).value() instanceof SlotValue value)) continue;
            if (seen.get(value.slot()) && state.followsRelation()) {
                SlotValue copy =
                        state.computedValue(
                                state.slots.allocate(),
                                value.type(),
                                value.sql(),
                                value.position());
                state.slots.markUsed(value.slot());
                copies.add(new Compute.Output(value, copy.slot()));
                columns.set(i, columns.get(i).with(copy));
            }
            seen.set(value.slot());
        }
        return copies.isEmpty()
                ? rows
                : new BoundFrom(
                        Source.Derived.over(rows.source(), copies, isVolatile),
                        new VisibleNames(List.of(), columns));
    }

    private BoundFrom commonTable(CommonTable common, int position) {
        return switch (common) {
            case CommonTable.Available table -> scan(table, position);
            case CommonTable.Inlined table -> inline(table);
            case CommonTable.Unavailable error ->
                    throw new SqlException(error.code(), error.message())
                            .at(error.position())
                            .at(position);
        };
    }

    private BoundFrom inline(CommonTable.Inlined table) {
        BoundFrom rows = derived(table.query(), table.scope());
        return new BoundFrom(
                rows.source(),
                new VisibleNames(
                        List.of(),
                        NamedValue.rename(
                                rows.names().columns(), table.columnNames(), table.name())));
    }

    private BoundFrom scan(CommonTable.Available table, int position) {
        for (SlotValue dependency : table.dependencies()) {
            state.use(
                    dependency.position() == SqlException.NO_POSITION
                            ? dependency.at(position)
                            : dependency);
        }
        List<NamedValue> columns =
                table.columns().stream()
                        .map(column ->
                                column.with(
                                        state.newColumn(
                                                table.name(), column.name(), column.type())))
                        .toList();
        return BoundFrom.unnamed(
                table.scan().apply(NamedValue.slots(columns)),
                table.rows(),
                columns,
                SlotList.of(table.dependencies()).toSet());
    }

    private BoundFrom function(FromItem.Function function, Place place) {
        FromItem.Alias alias =
                function.alias() != null
                        ? function.alias()
                        : new FromItem.Alias(ColumnNames.of(function.call()), List.of());
        locking.refuseNaming(alias.name(), "a function");
        BindingState.Mark start = state.mark();
        BoundFrom rows =
                new FromFunctionBinder(
                                new ExpressionBinder(
                                        state, scopeOf(place.lateral()), Clause.FROM_FUNCTION),
                                function,
                                alias.name())
                        .bind(this::derived);
        if (state.isVolatileSince(start)) state.noteCalls(CalledFunctions.VOLATILE_QUERY);
        // A list of aliases relies on the positions of its columns.
        rows.names().columns().stream()
                .limit(alias.columns().size())
                .forEach(column -> state.noteRowTypeField(column.value()));
        return isScalar(rows.names().columns())
                ? register(rows, alias, null, List.of(), ScopeTable.WholeRow.SCALAR)
                : named(rows, alias, place);
    }

    /// A record with one field is still a record.
    private boolean isScalar(List<NamedValue> columns) {
        return columns.size() == 1
                && !(columns.getFirst().value() instanceof Composite.Field
                        && state.followsRelation());
    }

    private BoundFrom named(BoundFrom rows, FromItem.Alias alias, Place place) {
        return register(rows, alias, null, List.of(), place.wholeRow());
    }

    private BoundFrom register(
            BoundFrom rows,
            FromItem.Alias alias,
            @Nullable Relation relation,
            List<NamedValue> addedFields,
            ScopeTable.WholeRow wholeRow) {
        List<NamedValue> columns = new ArrayList<>();
        for (NamedValue column :
                NamedValue.rename(
                        rows.names().columns(),
                        alias.columns(),
                        "table \"" + alias.name() + "\"")) {
            columns.add(
                    column.value() instanceof SlotValue value
                            ? column.with(
                                    new SlotValue(
                                            value.slot(),
                                            value.type(),
                                            alias.name(),
                                            column.name(),
                                            SqlException.NO_POSITION))
                            : column);
        }
        List<NamedValue> rowFields = new ArrayList<>(columns);
        if (relation != null && !alias.columns().isEmpty() && state.followsRelation()) {
            for (int i = 0; i < columns.size(); i++) {
                rowFields.set(i, columns.get(i).named(rows.names().columns().get(i).name()));
            }
        }
        rowFields.addAll(addedFields);
        Source source = rows.source();
        Expression presence = null;
        if (source instanceof Source.Stored stored) {
            presence = stored.primaryKey().stream().findFirst().orElse(null);
        } else if (wholeRow == ScopeTable.WholeRow.RECORD_OR_NULL
                && source instanceof Source.Derived derived) {
            SlotValue marker = state.newColumn(alias.name(), "*", SqlType.BOOL);
            source = derived.withOutput(new Compute.Output(Constant.TRUE, marker.slot()));
            presence = marker;
        } else if (wholeRow == ScopeTable.WholeRow.RECORD_OR_NULL
                && relation == null
                && source instanceof Source.Fixed fixed
                && state.followsRelation()) {
            SlotValue marker = state.newColumn(alias.name(), "*", SqlType.BOOL);
            source = fixed.withOutput(new Compute.Output(Constant.TRUE, marker.slot()));
            presence = marker;
        }
        var table = new ScopeTable(alias.name(), relation, columns, rowFields, wholeRow, presence);
        tablesSoFar.add(
                source instanceof Source.Stored stored && stored.table().equals(relation)
                        ? table.withSystemColumns(stored.table(), stored.columns())
                        : table);
        return new BoundFrom(source, VisibleNames.of(tablesSoFar.getLast()));
    }
}
