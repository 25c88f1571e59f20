package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.CommonTableScan;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.StateCache;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Labels;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.CandidatePlan;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.With;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds one WITH clause. A small query is inlined if it only filters and joins, or if it is read
/// once. Any other is planned on its own and runs at most once.
final class WithBinder {
    /// Without this limit, queries that use each other twice would grow exponentially.
    private static final int MAX_INLINED_TABLES = 8;

    private static final double GUESSED_WORKING_ROWS = 10;

    private final BindingState state;
    private final Scope outer;
    private final With with;
    private final @Nullable Query owner;
    private final boolean topLevel;
    private final List<CommonTable> bound = new ArrayList<>();

    private WithBinder(BindingState state, Scope outer, With with, @Nullable Query owner) {
        this.owner = owner;
        this.state = state;
        this.outer = outer;
        this.with = with;
        this.topLevel = state.isAtTopLevel();
    }

    /// The scope in which the names of the clause are visible. `owner`: its query, if it has one.
    static Scope bind(BindingState state, Scope outer, @Nullable With with, @Nullable Query owner) {
        return with == null ? outer : new WithBinder(state, outer, with, owner).bindAll();
    }

    /// Refuses a recursive reference in what was bound since `mark`.
    static void refuseRecursion(BindingState state, BindingState.Mark mark, String place) {
        Optional<SlotValue> reference = state.recursiveReference(mark);
        if (reference.isPresent()) {
            throw new SqlException(
                            SqlState.INVALID_RECURSION, misplaced(reference.get().name(), place))
                    .at(reference.get().position());
        }
    }

    private static String misplaced(String name, String place) {
        return "recursive reference to query \"" + name + "\" must not appear " + place;
    }

    private Scope bindAll() {
        Set<String> names = new LinkedHashSet<>();
        for (With.CommonTable table : with.tables()) {
            state.countTable();
            if (!names.add(table.name())) {
                throw new SqlException(
                                SqlState.DUPLICATE_ALIAS,
                                "WITH query name \"" + table.name() + "\" specified more than once")
                        .at(table.position());
            }
        }
        state.descend(1);
        for (With.CommonTable written : with.tables()) {
            With.CommonTable table =
                    written.search() == null && written.cycle() == null
                            ? written
                            : SearchAndCycle.expand(
                                    written,
                                    with.recursive(),
                                    state,
                                    scopeWithoutRecursion(
                                            written,
                                            "must not appear within its non-recursive term"));
            bound.add(
                    table.statement() instanceof Query query
                            ? query(table, query)
                            : modification(table));
        }
        state.ascend(1);
        return outer.withCommonTables(bound);
    }

    /// The scope of the next table. Under RECURSIVE, its own name means `self`.
    private Scope scopeWith(CommonTable self) {
        List<CommonTable> visible = new ArrayList<>(bound);
        if (with.recursive()) {
            visible.add(self);
            for (With.CommonTable later :
                    with.tables().subList(visible.size(), with.tables().size())) {
                visible.add(
                        new CommonTable.Unavailable(
                                later.name(),
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "mutual recursion between WITH items is not implemented"));
            }
        }
        return outer.withCommonTables(visible);
    }

    private Scope scopeWithoutRecursion(With.CommonTable table, String problem) {
        return scopeWith(
                new CommonTable.Unavailable(
                        table.name(),
                        SqlState.INVALID_RECURSION,
                        "recursive query \"" + table.name() + "\" " + problem,
                        table.position()));
    }

    private CommonTable query(With.CommonTable table, Query query) {
        BindingState.Mark mark = state.mark();
        BoundQuery body =
                with.recursive()
                                && query.body() instanceof Query.SetOperation union
                                && union.operator() == Query.SetOperator.UNION
                        ? union(table, query, union)
                        : new QueryBinder(
                                        state,
                                        scopeWithoutRecursion(
                                                table,
                                                "does not have the form non-recursive-term UNION"
                                                        + " [ALL] recursive-term"))
                                .bind(query);
        List<NamedValue> columns = rename(table, body.columns());
        if (canInline(table, body.query(), mark)) {
            return new CommonTable.Inlined(
                    table.name(),
                    columns.stream().map(NamedValue::name).toList(),
                    query,
                    outer.withCommonTables(bound));
        }
        CandidatePlan plan = state.planner.plan(body.query());
        var rows = new Subplan(plan.operator(), NamedValue.values(body.columns()));
        StateCache cache = state.slots.newCache(state.dependencies(mark));
        return new CommonTable.Available(
                table.name(),
                columns,
                slots -> new CommonTableScan(table.name(), rows, cache, slots),
                plan.rows(),
                state.outerReferences(mark));
    }

    private boolean canInline(With.CommonTable table, LogicalQuery query, BindingState.Mark mark) {
        return !Objects.equals(table.materialized(), true)
                && (query.onlyFiltersAndJoins()
                        || (query.gainsFromConditions() && needsNoCopy(table)))
                && state.tablesSince(mark) <= MAX_INLINED_TABLES;
    }

    private boolean needsNoCopy(With.CommonTable table) {
        return Objects.equals(table.materialized(), false)
                || (owner != null
                        && !with.recursive()
                        && TableReads.isReadOnce(table.name(), owner));
    }

    /// Binds a UNION under RECURSIVE. It is recursive if its right side turns out to use its name.
    private BoundQuery union(With.CommonTable table, Query query, Query.SetOperation union) {
        var tooEarly =
                new CommonTable.Unavailable(
                        table.name(),
                        SqlState.INVALID_RECURSION,
                        misplaced(table.name(), "within its non-recursive term"));
        Scope scope = bind(state, scopeWith(tooEarly), query.with(), null);
        var select = new SelectBinder(state, scope, query, false);
        var sides = new SetOperationBinder(state, union);
        BoundQuery initial = sides.bindSide(union.left(), scope);
        int workingSlot = state.newWorkingTableSlot();
        CommonTable.Available working = workingTable(table, initial, workingSlot);
        BindingState.Mark mark = state.mark();
        BoundQuery step = sides.bindSide(union.right(), scope.withCommonTables(List.of(working)));
        List<Integer> uses =
                state.referencesSince(mark).stream()
                        .filter(value -> value.slot() == workingSlot)
                        .map(SlotValue::position)
                        .distinct()
                        .toList();
        SetOperationBinder.Inputs inputs = sides.match(initial, step);
        if (uses.isEmpty()) {
            return select.bindOver(sides.combine(inputs));
        }
        if (uses.size() > 1) {
            throw new SqlException(
                            SqlState.INVALID_RECURSION, misplaced(table.name(), "more than once"))
                    .at(uses.get(1));
        }
        refuseInRecursion(
                "ORDER BY", query.orderBy().isEmpty() ? null : query.orderBy().getFirst().expr());
        refuseInRecursion("OFFSET", query.offset());
        refuseInRecursion("LIMIT", query.limit());
        checkTypes(state.coercions.namespace(), working, inputs.columns());
        return select.bindOver(sides.combineRecursively(inputs, workingSlot));
    }

    private static CommonTable.Available workingTable(
            With.CommonTable table, BoundQuery initial, int slot) {
        List<NamedValue> columns =
                initial.columns().stream()
                        .map(column ->
                                column.type().isUnknown()
                                        ? column.with(new Constant(null, SqlType.TEXT))
                                        : column)
                        .toList();
        var rows =
                new SlotValue(
                        slot,
                        SqlType.RECORD,
                        null,
                        Labels.ofName(table.name()),
                        SqlException.NO_POSITION);
        return new CommonTable.Available(
                table.name(),
                rename(table, columns),
                slots ->
                        new SourceOperator.OfHeldRows(
                                "WorkTable Scan on " + table.name(), slots, slot),
                GUESSED_WORKING_ROWS,
                List.of(rows));
    }

    private static void refuseInRecursion(String clause, @Nullable Expr argument) {
        if (argument != null) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            clause + " in a recursive query is not implemented")
                    .at(Exprs.start(argument));
        }
    }

    private static void checkTypes(
            Namespace names, CommonTable.Available working, List<NamedValue> overall) {
        for (int i = 0; i < overall.size(); i++) {
            NamedValue column = working.columns().get(i);
            if (!names.collated(column.type()).equals(overall.get(i).type())) {
                throw new SqlException(
                                SqlState.DATATYPE_MISMATCH,
                                "recursive query \""
                                        + working.name()
                                        + "\" column "
                                        + (i + 1)
                                        + " has type "
                                        + column.type().format()
                                        + " in non-recursive term but type "
                                        + overall.get(i).type().format()
                                        + " overall")
                        .withHint("Cast the output of the non-recursive term to the correct type.")
                        .at(column.position());
            }
        }
    }

    private CommonTable modification(With.CommonTable table) {
        if (!topLevel) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "WITH clause containing a data-modifying statement must be at the top"
                                    + " level")
                    .at(table.position());
        }
        Scope scope = scopeWithoutRecursion(table, "must not contain data-modifying statements");
        WriteInWith modification =
                state.modificationBinder.bind(table.statement(), new StatementBinder(state, scope));
        int slot = state.addModification(modification);
        if (modification.columns().isEmpty()) {
            return new CommonTable.Unavailable(
                    table.name(),
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "WITH query \"" + table.name() + "\" does not have a RETURNING clause");
        }
        List<NamedValue> columns =
                modification.columns().stream()
                        .map(column ->
                                new NamedValue(
                                        column.name(),
                                        new Constant(null, column.type()),
                                        table.position(),
                                        column.tableOid(),
                                        column.columnNumber()))
                        .toList();
        return new CommonTable.Available(
                table.name(),
                rename(table, columns),
                slots -> {
                    state.modifications.noteRead(slot);
                    return new SourceOperator.OfHeldRows(
                            "CTE Scan on " + table.name(), slots, slot);
                },
                GUESSED_WORKING_ROWS,
                List.of());
    }

    private static List<NamedValue> rename(With.CommonTable table, List<NamedValue> columns) {
        try {
            return NamedValue.rename(
                    columns, table.columns(), "WITH query \"" + table.name() + "\"");
        } catch (SqlException e) {
            throw e.at(table.position());
        }
    }
}
