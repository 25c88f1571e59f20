package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// INSERT. It takes rows from its source in batches, and locks the unique keys of a batch at once.
final class InsertPlan implements DmlPlan {
    private final Destination destination;
    private final InsertColumns given;
    private final @Nullable QueryPlan source;
    private final @Nullable ConflictClause onConflict;
    private final @Nullable Projection returning;
    private final boolean onlyInserts;
    private final boolean isPlain;
    private final boolean isOneRow;
    private final boolean returnsXmax;
    private final Query.@Nullable Values listed;

    InsertPlan(
            Dml.Insert insert,
            Destination destination,
            String alias,
            StatementBinder binder,
            boolean alone) {
        this.destination = destination;
        Relation named = destination.relation().named();
        List<Name> columns = TargetColumns.wholeColumns(insert.columns());
        List<Integer> positions = TargetColumns.positions(named, columns);
        List<Column> targets = positions.stream().map(named.columns()::get).toList();
        Query query = insert.source();
        listed = query != null && query.body() instanceof Query.Values rows ? rows : null;
        this.source = query == null ? null : binder.insertSource(query, targets, insert.columns());
        RowScope scope = binder.emptyScope().and(alias, destination.relation());
        this.onConflict =
                insert.onConflict() == null
                        ? null
                        : new ConflictClause(insert.onConflict(), destination, scope);
        returnsXmax =
                named instanceof BaseTable
                        && insert.returning().stream().anyMatch(item -> namesXmax(item.expr()));
        this.returning =
                insert.returning().isEmpty()
                        ? null
                        : (returnsXmax ? scope.andXmax() : scope).returning(insert.returning());
        this.isOneRow =
                query != null
                        && query.body() instanceof Query.Values values
                        && query.equals(Query.of(values))
                        && values.rows().size() == 1
                        && source != null
                        && source.subplan().root() instanceof SourceOperator;
        this.onlyInserts = alone && onConflict == null;
        this.isPlain =
                onlyInserts
                        && returning == null
                        && (query == null || query.body() instanceof Query.Values);
        this.given =
                new InsertColumns(
                        destination,
                        positions.subList(0, source == null ? 0 : source.columns().size()),
                        insert.overriding(),
                        index ->
                                query != null
                                        && isDefaultInEveryRow(
                                                query,
                                                Math.max(
                                                        columns.isEmpty()
                                                                ? 0
                                                                : insert.columns().size(),
                                                        valueCount()),
                                                columns.isEmpty()
                                                        ? index
                                                        : insert.columns()
                                                                .indexOf(columns.get(index))));
    }

    private static boolean namesXmax(Expr expr) {
        return (expr instanceof Expr.ColumnRef column && column.name().equals("xmax"))
                || Exprs.children(expr).stream().anyMatch(InsertPlan::namesXmax);
    }

    int valueCount() {
        return source == null ? 0 : source.columns().size();
    }

    private static boolean isDefaultInEveryRow(Query query, int width, int index) {
        return query.body() instanceof Query.Values values
                && values.rows().stream().allMatch(row -> isDefault(row, width, index));
    }

    /// The values after a `*` are counted from the end.
    private static boolean isDefault(List<Expr> row, int width, int index) {
        return isDefaultBeforeStar(row, index)
                || isDefaultBeforeStar(row.reversed(), width - 1 - index);
    }

    private static boolean isDefaultBeforeStar(List<Expr> row, int index) {
        return index < row.size()
                && row.get(index) instanceof Expr.Default
                && row.subList(0, index).stream().noneMatch(Exprs::isStar);
    }

    @Override
    public String command() {
        return "INSERT";
    }

    @Override
    public List<OutputColumn> columns() {
        return returning == null ? List.of() : returning.columns();
    }

    @Override
    public List<String> explain(PlanPrinter printer) {
        return ExplainLines.of(
                "Insert",
                destination,
                onConflict == null ? List.of() : onConflict.explain(),
                source == null ? SourceOperator.oneRow() : source.subplan().root(),
                printer);
    }

    @Override
    public Stream<TableWrite> writes() {
        List<Expr> values =
                listed == null ? List.of() : listed.rows().stream().flatMap(List::stream).toList();
        // A single row may call a function that returns a set.
        int rows =
                source == null || isOneRow
                        ? 1
                        : listed != null && listed.rows().size() > 1
                                ? listed.rows().size()
                                : TableWrite.MANY;
        return Stream.concat(
                        given.write(values.stream().anyMatch(Expr.Default.class::isInstance)),
                        Stream.ofNullable(onConflict).flatMap(ConflictClause::write))
                .map(write -> write.ofAtMost(rows));
    }

    @Override
    public boolean isReplayable() {
        return (source == null || source.subplan().isReplayable())
                && given.omitsOnlyReplayableDefaults()
                && (onConflict == null || onConflict.isReplayable())
                && (returning == null || Replay.allowsAll(returning.values()));
    }

    @Override
    public boolean onlyInserts() {
        return onlyInserts;
    }

    @Override
    public int needsKeysIn() {
        return onConflict == null ? destination.relation().base().oid() : 0;
    }

    @Override
    public AffectedRows execute(Execution execution) {
        RowChanges changes = destination.open(execution, List.of());
        ConflictClause.Run upsert = onConflict == null ? null : onConflict.open(execution, changes);
        var context = (WriteContext) execution.context();
        var affected = new AffectedRows(returning, returnsXmax, execution);
        RowCursor rows = newRows(execution, changes);
        if (execution.isRowByRow() && upsert == null) {
            changes.start(false);
            RowBatches.rowByRow(rows, context, changes, row -> insert(row, changes, affected));
            return affected;
        }
        var batches =
                execution.isRowByRow()
                        ? RowBatches.single(rows, context)
                        : new RowBatches(rows, context);
        changes.start(onlyInserts && batches.isLarge());
        batches.forEach(batch -> {
            if (upsert != null) upsert.insert(batch, affected);
            else insert(batch, changes, affected);
            changes.endBatch();
        });
        return affected;
    }

    private static void insert(
            List<@Nullable Object[]> rows, RowChanges changes, AffectedRows affected) {
        for (RowChange done : changes.apply(RowChange.inserting(rows)))
            if (done != null) affected.add(done.result());
    }

    @Override
    public @Nullable WritableTable independentTarget() {
        WritableTable table = destination.table();
        return isPlain
                        && table != null
                        && table.isIndependent()
                        && destination.relation().views().isEmpty()
                        && destination.policies().equals(PolicyChecks.NONE)
                ? table
                : null;
    }

    @Override
    public List<@Nullable Object[]> newRows(Execution execution) {
        List<@Nullable Object[]> rows = new ArrayList<>(1);
        RowCursor cursor = newRows(execution, destination.open(execution, List.of()));
        for (@Nullable Object[] row = cursor.next(); row != null; row = cursor.next())
            rows.add(row);
        return rows;
    }

    private RowCursor newRows(Execution execution, RowChanges changes) {
        if (isOneRow
                && source != null
                && execution.isRowByRow()
                && destination.table() != null
                && destination.relation().views().isEmpty()) {
            var pending = List.of(source.subplan().outputs()).iterator();
            return () ->
                    pending.hasNext()
                            ? given.rowInColumnOrder(pending.next(), changes, execution)
                            : null;
        }
        RowCursor input =
                source == null
                        ? RowCursor.of(List.<@Nullable Object[]>of(new Object[0]))
                        : source.open(execution);
        return () -> {
            @Nullable Object[] values = input.next();
            return values == null ? null : given.row(values, changes, execution);
        };
    }
}
