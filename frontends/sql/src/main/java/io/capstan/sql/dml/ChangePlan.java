package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.binder.TargetPlan;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.TableWriter;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// UPDATE, or DELETE if there is no SET. It locks and changes its rows in batches.
final class ChangePlan implements DmlPlan {
    private final WritableTable table;
    private final TargetPlan target;
    private final @Nullable Projection returning;
    private final @Nullable SetClause set;

    ChangePlan(
            WritableTable table,
            TargetPlan target,
            List<Dml.Assignment> assignments,
            List<SelectItem> returned) {
        this.table = table;
        this.target = target;
        this.returning = returned.isEmpty() ? null : target.scope().returning(returned);
        this.set = assignments.isEmpty() ? null : new SetClause(table, target.scope(), assignments);
    }

    @Override
    public String command() {
        return set == null ? "DELETE" : "UPDATE";
    }

    @Override
    public List<OutputColumn> columns() {
        return returning == null ? List.of() : returning.columns();
    }

    @Override
    public List<String> explain(PlanPrinter printer) {
        return ExplainLines.of(
                set == null ? "Delete" : "Update", table, List.of(), target.root(), printer);
    }

    @Override
    public AffectedRows execute(Execution execution) {
        var context = (WriteContext) execution.context();
        TableWriter writer = context.writes().writer(table);
        var affected = new AffectedRows(returning, execution);
        new RowBatches(target.lockRows(execution), context)
                .forEach(batch -> change(batch, execution, writer, affected));
        return affected;
    }

    private void change(
            List<@Nullable Object[]> batch,
            Execution execution,
            TableWriter writer,
            AffectedRows affected) {
        List<RowChange> changes = new ArrayList<>();
        List<@Nullable Object[]> results = new ArrayList<>();
        writer.lookUp(batch);
        for (@Nullable Object[] input : batch) {
            // A statement changes a row once, even if its WITH clause has the same target.
            if (writer.hasWritten(input)) continue;
            @Nullable Object[] after =
                    set == null ? null : set.apply(execution, input, writer.rules());
            changes.add(new RowChange(Arrays.copyOf(input, table.stored().width()), after));
            results.add(input.clone());
        }
        writer.apply(changes);
        writer.endBatch();
        for (int i = 0; i < results.size(); i++) {
            @Nullable Object[] after = changes.get(i).after();
            if (after != null) System.arraycopy(after, 0, results.get(i), 0, after.length);
            affected.add(results.get(i));
        }
    }
}
