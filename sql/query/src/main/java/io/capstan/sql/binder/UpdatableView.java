package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A view that shows some rows and columns of one relation, so that a write to it means a write to
/// that relation. The rules are those of "Updatable Views" in PostgreSQL's CREATE VIEW.
///
/// @param below the relation in the view's FROM, as the view sees it
/// @param columns what each column of the view is
public record UpdatableView(View view, Relation below, List<Origin> columns) {
    /// The position of a view's column in the relation below; -1 and the reason if it has none.
    public record Origin(int position, String refusal) {}

    /// Why a write cannot pass through the view, if that is so.
    public static Optional<String> refusal(View view, Namespace names, boolean needsColumn) {
        Optional<String> refusal = refusalOfQuery(view, names);
        if (refusal.isPresent()
                || !needsColumn
                || of(view, names).columns.stream().anyMatch(column -> column.position() >= 0))
            return refusal;
        return refused("have no updatable columns");
    }

    /// The columns that a write can assign; nothing if rows cannot even be deleted.
    public static Optional<BitSet> writableColumns(Relation relation, Namespace names) {
        var writable = new BitSet();
        if (!(relation instanceof View view)) {
            writable.set(0, relation.columns().size());
            return Optional.of(writable);
        }
        if (refusalOfQuery(view, names).isPresent()) return Optional.empty();
        UpdatableView level = of(view, names);
        return writableColumns(level.below, names)
                .map(below -> {
                    for (int i = 0; i < level.columns.size(); i++)
                        writable.set(
                                i,
                                level.columns.get(i).position() >= 0
                                        && below.get(level.columns.get(i).position()));
                    return writable;
                });
    }

    private static Optional<String> refusalOfQuery(View view, Namespace names) {
        Query query = view.query();
        if (query.body() instanceof Query.SetOperation)
            return containing("UNION, INTERSECT, or EXCEPT");
        if (!(query.body() instanceof Query.Select select))
            return refused("do not select from a single table or view");
        if (select.distinct()) return containing("DISTINCT");
        if (!select.groupBy().isEmpty()) return containing("GROUP BY");
        if (select.having() != null) return containing("HAVING");
        if (query.with() != null) return containing("WITH");
        if (query.limit() != null || query.offset() != null) return containing("LIMIT or OFFSET");
        ExpressionBinder binder = binderOver(select, names.forView(view));
        var _ = new SelectListBinder(binder).bind(select.items());
        if (!binder.calls().aggregates().isEmpty()) return refused("return aggregate functions");
        if (!binder.calls().windows().isEmpty()) return refused("return window functions");
        if (!binder.calls().setCalls().isEmpty()) return refused("return set-returning functions");
        boolean single =
                select.from().size() == 1
                        && select.from().getFirst() instanceof FromItem.Table
                        && takesWrites(binder.scope().names().tables().getFirst().relation());
        if (single && ((FromItem.Table) select.from().getFirst()).sample() != null)
            return containing("TABLESAMPLE");
        return single ? Optional.empty() : refused("do not select from a single table or view");
    }

    private static boolean takesWrites(@Nullable Relation relation) {
        return relation instanceof View
                || (relation instanceof BaseTable table
                        && !(table instanceof VirtualTable)
                        && !table.isMaterializedView());
    }

    /// For a view without a [#refusal].
    public static UpdatableView of(View view, Namespace names) {
        var select = (Query.Select) view.query().body();
        ExpressionBinder binder = binderOver(select, names.forView(view));
        Relation below =
                Objects.requireNonNull(binder.scope().names().tables().getFirst().relation());
        return new UpdatableView(
                view,
                below,
                new SelectListBinder(binder)
                        .bind(select.items()).stream()
                                .limit(view.columns().size())
                                .map(column -> origin(column, below))
                                .toList());
    }

    /// The numbers of the columns of the relation below that the view's query reads.
    List<Integer> columnsRead(Namespace names) {
        Namespace own = names.forView(view);
        BindingState state = newState(own);
        var _ = new QueryBinder(state, Scope.root(own)).bind(view.query());
        return state.needs.all().stream()
                .filter(need ->
                        need.relation().oid() == below.oid()
                                && need.privileges() == SqlPrivilege.SELECT.bit())
                .flatMap(need -> Stream.ofNullable(need.columns()))
                .flatMap(columns -> columns.get().stream())
                .toList();
    }

    /// Whether its FROM says ONLY.
    public boolean readsOnlyParent() {
        return ((FromItem.Table) select().from().getFirst()).name().only();
    }

    Query.Select select() {
        return (Query.Select) view.query().body();
    }

    private static Origin origin(NamedValue column, Relation below) {
        for (int i = 0; i < below.columns().size() && column.tableOid() == below.oid(); i++)
            if (!below.columns().get(i).hidden()
                    && below.columns().get(i).number() == column.columnNumber())
                return new Origin(i, "");
        String kind =
                column.type().relationOid() == below.oid()
                        ? "return whole-row references"
                        : List.of("ctid", "tableoid", "xmin").contains(column.name())
                                ? "refer to system columns"
                                : "are not columns of their base relation";
        return new Origin(-1, "View columns that " + kind + " are not updatable.");
    }

    private static BindingState newState(Namespace names) {
        return new BindingState(
                names,
                new ParameterTypes(List.of(), 0),
                (_, _) -> {
                    throw SqlException.unsupported("a data-modifying statement in a view");
                });
    }

    private static ExpressionBinder binderOver(Query.Select select, Namespace names) {
        BindingState state = newState(names);
        var calls = new SelectCalls(state, select.windows());
        var from = new FromBinder(state, Scope.root(names), new LockingClauses(state, List.of()));
        return new ExpressionBinder(
                state, from.scopeOf(from.bind(select.from()).names()), Clause.SELECT_LIST, calls);
    }

    private static Optional<String> containing(String feature) {
        return Optional.of("Views containing " + feature + " are not automatically updatable.");
    }

    private static Optional<String> refused(String property) {
        return Optional.of("Views that " + property + " are not automatically updatable.");
    }
}
