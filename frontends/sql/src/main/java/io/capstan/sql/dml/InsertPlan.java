package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowRules;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// INSERT. It takes rows from its source in batches, and locks the unique keys of a batch at once.
final class InsertPlan implements DmlPlan {
    private final WritableTable table;
    private final List<Integer> positions;
    private final @Nullable QueryPlan source;
    private final @Nullable ConflictClause onConflict;
    private final @Nullable Projection returning;
    private final Dml.Overriding overriding;
    private final boolean onlyInserts;

    InsertPlan(
            Dml.Insert insert,
            WritableTable table,
            String alias,
            StatementBinder binder,
            boolean alone) {
        this.table = table;
        this.overriding = insert.overriding();
        this.positions = TargetColumns.positions(table.definition(), insert.columns());
        List<Column> targets = positions.stream().map(table.stored().columns()::get).toList();
        Query query = insert.source();
        this.source =
                query == null
                        ? null
                        : binder.insertSource(
                                query,
                                targets,
                                insert.columns().stream().map(Name::position).toList());
        RowScope scope = binder.scope(alias, table.stored());
        this.onConflict =
                insert.onConflict() == null
                        ? null
                        : new ConflictClause(insert.onConflict(), table, scope);
        this.returning = insert.returning().isEmpty() ? null : scope.returning(insert.returning());
        this.onlyInserts = alone && onConflict == null;
        if (query != null && source != null) refuseGeneratedValues(query, source.columns().size());
    }

    private void refuseGeneratedValues(Query query, int valueCount) {
        for (int i = 0; i < valueCount; i++) {
            TableColumn column = table.definition().columns().get(positions.get(i));
            if (!TargetColumns.isGeneratedAlways(column) || isDefaultInEveryRow(query, i)) continue;
            boolean identity = column.defaultValue() instanceof ColumnDefault.Identity;
            if (identity && overriding != Dml.Overriding.NONE) continue;
            SqlException error =
                    TargetColumns.generatedAlways(
                            "cannot insert a non-DEFAULT value into column \"%s\"", column);
            throw identity ? error.withHint("Use OVERRIDING SYSTEM VALUE to override.") : error;
        }
    }

    private static boolean isDefaultInEveryRow(Query query, int index) {
        return query.body() instanceof Query.Values values
                && values.rows().stream()
                        .allMatch(row ->
                                index < row.size() && row.get(index) instanceof Expr.Default);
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
                table,
                onConflict == null ? List.of() : onConflict.explain(),
                source == null ? SourceOperator.oneRow() : source.subplan().root(),
                printer);
    }

    @Override
    public AffectedRows execute(Execution execution) {
        var context = (WriteContext) execution.context();
        var batches = new RowBatches(newRows(execution, new RowRules(table, context)), context);
        var inserter = context.writes().inserter(table, onlyInserts && batches.isLarge());
        var affected = new AffectedRows(returning, execution);
        batches.forEach(batch -> {
            if (onConflict != null) {
                onConflict.insert(batch, execution, context.writes().writer(table), affected);
                return;
            }
            inserter.accept(batch);
            for (@Nullable Object[] row : batch) affected.add(row);
        });
        return affected;
    }

    private RowCursor newRows(Execution execution, RowRules rules) {
        RowCursor input =
                source == null
                        ? RowCursor.of(List.<@Nullable Object[]>of(new Object[0]))
                        : source.open(execution);
        int valueCount = source == null ? 0 : source.columns().size();
        return () -> {
            @Nullable Object[] values = input.next();
            if (values == null) return null;
            @Nullable Object[] row = rules.newRow();
            for (int i = 0; i < valueCount; i++) {
                if (!ignoresValueAt(positions.get(i))) row[positions.get(i)] = values[i];
            }
            rules.complete(row);
            return row;
        };
    }

    private boolean ignoresValueAt(int position) {
        return overriding == Dml.Overriding.USER_VALUE
                && table.definition().columns().get(position).defaultValue()
                        instanceof ColumnDefault.Identity;
    }
}
