package io.capstan.sql.dml;

import io.capstan.sql.binder.Projection;
import io.capstan.sql.binder.TargetPlan;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// UPDATE, or DELETE if there is no SET. It locks and changes its rows in batches.
final class ChangePlan implements DmlPlan {
    private final Destination destination;
    private final TargetPlan target;
    private final @Nullable Projection returning;
    private final @Nullable SetClause set;

    /// Null also if it can name other tables.
    private final @Nullable Expr where;

    ChangePlan(
            Destination destination,
            TargetPlan target,
            @Nullable Expr where,
            List<Dml.Assignment> assignments,
            List<SelectItem> returned) {
        this.destination = destination;
        this.target = target;
        this.where = where;
        this.returning = returned.isEmpty() ? null : target.scope().returning(returned);
        this.set =
                assignments.isEmpty()
                        ? null
                        : new SetClause(
                                destination, target.scope(), assignments, SetIntents.Use.UPDATE);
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
                set == null ? "Delete" : "Update", destination, List.of(), target.root(), printer);
    }

    @Override
    public Stream<TableWrite> writes() {
        return (set == null ? destination.write(new TreeMap<>()) : set.write())
                .map(write -> namesOneRowOf(write.table()) ? write.ofAtMost(1) : write);
    }

    private boolean namesOneRowOf(TableDefinition table) {
        return destination.relation().views().isEmpty()
                && table.declaredPrimaryKey()
                        .filter(key ->
                                key.columns().stream()
                                        .allMatch(column ->
                                                fixes(where, table.column(column).name())))
                        .isPresent();
    }

    private static boolean fixes(@Nullable Expr condition, String column) {
        if (condition instanceof Expr.And)
            return Exprs.children(condition).stream().anyMatch(part -> fixes(part, column));
        return condition
                        instanceof
                        Expr.Binary(String operator, Expr.ColumnRef left, Expr right, int _)
                && operator.equals("=")
                && left.name().equals(column)
                && isConstant(right);
    }

    private static boolean isConstant(Expr value) {
        return value instanceof Expr.Cast cast
                ? isConstant(cast.operand())
                : value instanceof Expr.IntegerLiteral
                        || value instanceof Expr.StringLiteral
                        || value instanceof Expr.Parameter;
    }

    @Override
    public boolean isReplayable() {
        return target.root().isReplayable()
                && (set == null || set.isReplayable())
                && (returning == null || Replay.allowsAll(returning.values()));
    }

    @Override
    public Optional<Relation> searchedTarget() {
        return Optional.of(destination.relation().base());
    }

    @Override
    public AffectedRows execute(Execution execution) {
        RowChanges changes = destination.open(execution, set == null ? List.of() : set.columns());
        changes.start(false);
        var affected = new AffectedRows(returning, execution);
        var context = (WriteContext) execution.context();
        RowCursor rows = target.lockRows(execution);
        if (execution.isRowByRow())
            RowBatches.rowByRow(
                    rows, context, changes, row -> change(row, execution, changes, affected));
        else
            new RowBatches(rows, context)
                    .forEach(batch -> {
                        change(batch, execution, changes, affected);
                        changes.endBatch();
                    });
        return affected;
    }

    private void change(
            List<@Nullable Object[]> batch,
            Execution execution,
            RowChanges changes,
            AffectedRows affected) {
        List<RowChange> wanted = new ArrayList<>(batch.size());
        List<@Nullable Object[]> inputs = new ArrayList<>(batch.size());
        changes.lookUp(batch);
        long bytes = 0;
        for (@Nullable Object[] input : batch) {
            // A statement changes a row once, even if its WITH clause has the same target.
            if (changes.hasWritten(input)) continue;
            wanted.add(
                    new RowChange(
                            Arrays.copyOf(input, destination.width()),
                            set == null ? null : set.apply(execution, input, changes)));
            inputs.add(input);
            // The new rows may be far larger than the old ones.
            if (set != null && batch.size() > 1)
                bytes += RowBatches.heapBytes(wanted.getLast().result());
            if (bytes < 2 * RowBatches.MAX_HEAP_BYTES) continue;
            apply(wanted, inputs, changes, affected);
            wanted = new ArrayList<>();
            inputs.clear();
            bytes = 0;
        }
        apply(wanted, inputs, changes, affected);
    }

    private void apply(
            List<RowChange> wanted,
            List<@Nullable Object[]> inputs,
            RowChanges changes,
            AffectedRows affected) {
        List<@Nullable RowChange> done = changes.apply(wanted);

        for (int i = 0; i < done.size(); i++) {
            RowChange change = done.get(i);
            if (change == null) continue;
            @Nullable Object[] result = inputs.get(i);
            if (returning != null) {
                result = result.clone();
                System.arraycopy(change.result(), 0, result, 0, destination.width());
            }
            affected.add(result);
        }
    }
}
