package io.capstan.sql.dml;

import io.capstan.sql.binder.MergeJoinPlan;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.TableReader;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// MERGE. It chooses a clause for each row of the join as the snapshot shows it, and locks the rows
/// that a clause would change, a batch at once. If a locked row turns out to be newer, it chooses
/// again, as PostgreSQL does under READ COMMITTED; a row that no longer matches counts as absent.
final class MergePlan implements DmlPlan {
    /// The order in which the statement's BEFORE triggers fire.
    private static final List<WriteOperation> OPERATIONS =
            List.of(WriteOperation.INSERT, WriteOperation.UPDATE, WriteOperation.DELETE);

    private final Destination destination;
    private final BaseTable table;
    private final MergeJoinPlan join;
    private final List<MergeClause> clauses;
    private final List<Integer> keyPositions;
    private final List<Intent> intentsOfInsert;

    MergePlan(Dml.Merge merge, Destination destination, MergeJoinPlan join) {
        this.destination = destination;
        this.table = (BaseTable) destination.relation().base();
        this.join = join;
        clauses =
                merge.clauses().stream()
                        .map(clause -> new MergeClause(clause, destination, join))
                        .toList();
        intentsOfInsert =
                SetIntents.ofConditionalInsert(
                        destination,
                        clauses.stream()
                                .flatMap(clause -> clause.intentsOfInsert().stream())
                                .toList());
        keyPositions =
                table.primaryIndex().orElseThrow().parts().stream()
                        .map(Index.Part::column)
                        .toList();
    }

    static void refuseUnsupported(Dml.Merge merge, WriteContext context) {
        if (merge.with() != null && merge.with().recursive())
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "WITH RECURSIVE is not supported for MERGE statement");
        List<Boolean> complete = new ArrayList<>();
        for (Dml.When clause : merge.clauses()) {
            if (complete.contains(clause.matched()))
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "unreachable WHEN clause specified after unconditional WHEN clause");
            if (clause.condition() == null) complete.add(clause.matched());
        }
        RelationDefinition target = TargetColumns.relation(merge.table().name(), context);
        if (!(target instanceof TableDefinition table) || table.isMaterializedView())
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot execute MERGE on relation \"%s\"",
                            target.name())
                    .withDetail("This operation is not supported for " + target.kindName() + "s.");
    }

    @Override
    public String command() {
        return "MERGE";
    }

    @Override
    public List<OutputColumn> columns() {
        return List.of();
    }

    @Override
    public List<String> explain(PlanPrinter printer) {
        return ExplainLines.of("Merge", destination, List.of(), join.rows().root(), printer);
    }

    @Override
    public Stream<TableWrite> writes() {
        return clauses.stream().flatMap(MergeClause::write);
    }

    @Override
    public AffectedRows execute(Execution execution) {
        var run = new Run(execution);
        var context = (WriteContext) execution.context();
        RowCursor rows = join.rows().lockRows(execution);
        var batches =
                execution.isRowByRow()
                        ? RowBatches.single(rows, context)
                        : new RowBatches(rows, context);
        batches.forEach(run::merge);
        return run.affected;
    }

    /// One run of the statement.
    private final class Run {
        private final Execution execution;
        private final AffectedRows affected;
        private final Map<WriteOperation, RowChanges> targets = new EnumMap<>(WriteOperation.class);

        /// Changes of one kind that follow each other are applied together.
        private final List<RowChange> pending = new ArrayList<>();

        private final Set<List<@Nullable Object>> changedInBatch = new LinkedHashSet<>();
        private long pendingBytes;

        Run(Execution execution) {
            this.execution = execution;
            affected = new AffectedRows(null, execution);
            List<Integer> assigned =
                    clauses.stream()
                            .flatMap(clause -> clause.assignedColumns().stream())
                            .distinct()
                            .toList();
            for (WriteOperation operation : OPERATIONS) {
                if (clauses.stream()
                        .anyMatch(clause -> clause.operation().orElse(null) == operation))
                    targets.put(
                            operation,
                            destination.forOperation(operation).open(execution, assigned));
            }
            targets.values().forEach(target -> target.start(false));
        }

        void merge(List<@Nullable Object[]> batch) {
            List<@Nullable MergeClause> chosen = new ArrayList<>();
            List<@Nullable Object[]> changing = new ArrayList<>();
            for (@Nullable Object[] input : batch) {
                chosen.add(choose(input));
                if (chosen.getLast() != null && isMatched(input)) changing.add(input);
            }
            targets.values().forEach(target -> target.lookUp(changing));
            Iterator<@Nullable Object @Nullable []> newest = lock(changing).iterator();
            for (int i = 0; i < batch.size(); i++) {
                @Nullable Object[] input = batch.get(i);
                MergeClause clause = chosen.get(i);
                if (clause != null && isMatched(input)) {
                    requireFirstChange(input, targetOf(clause));
                    input = input.clone();
                    if (adopt(newest.next(), input)) clause = choose(input);
                }
                if (clause != null) add(clause, input);
            }
            applyPending();
            changedInBatch.clear();
            targets.values().forEach(RowChanges::endBatch);
        }

        /// Null if the row is to be left alone.
        private @Nullable MergeClause choose(@Nullable Object[] input) {
            boolean matched = isMatched(input);
            for (MergeClause clause : clauses)
                if (clause.appliesTo(input, matched, execution))
                    return clause.operation().isPresent() ? clause : null;
            return null;
        }

        private boolean isMatched(@Nullable Object[] input) {
            return input[keyPositions.getFirst()] != null;
        }

        private Object[] key(@Nullable Object[] input) {
            return keyPositions.stream()
                    .map(position -> Objects.requireNonNull(input[position]))
                    .toArray();
        }

        private List<@Nullable Object @Nullable []> lock(List<@Nullable Object[]> rows) {
            if (rows.isEmpty()) return new ArrayList<>();
            boolean deletes = targets.containsKey(WriteOperation.DELETE);
            return table.reader(execution.context())
                    .lock(
                            rows.stream().map(this::key).toList(),
                            deletes ? RowLock.FOR_DELETE : RowLock.FOR_WRITE);
        }

        private void requireFirstChange(@Nullable Object[] input, RowChanges target) {
            if (changedInBatch.contains(Arrays.asList(key(input))) || target.hasWritten(input))
                throw new SqlException(
                                SqlState.CARDINALITY_VIOLATION,
                                "MERGE command cannot affect row a second time")
                        .withHint(
                                "Ensure that not more than one source row matches any one target row.");
        }

        /// Puts the newest version of the target's row into `input`, and tells whether it differs.
        private boolean adopt(@Nullable Object @Nullable [] newest, @Nullable Object[] input) {
            int width = destination.width();
            if (newest != null && Arrays.equals(newest, 0, width, input, 0, width)) return false;
            TableReader reader = table.reader(execution.context());
            if (reader.keysCanChange()
                    && (newest == null
                            || reader.mayReplaceMovedRow(List.<@Nullable Object[]>of(newest))))
                execution.context().rowVanished();
            if (newest != null) System.arraycopy(newest, 0, input, 0, width);
            if (newest == null
                    || !destination.policies().isVisible(newest, execution)
                    || !Objects.equals(join.on().evaluate(execution, input), true))
                Arrays.fill(input, 0, width, null);
            return true;
        }

        private void add(MergeClause clause, @Nullable Object[] input) {
            if (!pending.isEmpty()
                    && pending.getFirst().operation() != clause.operation().orElseThrow())
                applyPending();
            pending.add(clause.change(input, targetOf(clause), execution));
            if (isMatched(input)) changedInBatch.add(Arrays.asList(key(input)));
            else
                SetIntents.announce(
                        destination, pending.getLast().result(), intentsOfInsert, execution);
            pendingBytes += RowBatches.heapBytes(pending.getLast().result());
            if (pendingBytes >= 2 * RowBatches.MAX_HEAP_BYTES) applyPending();
        }

        private RowChanges targetOf(MergeClause clause) {
            return Objects.requireNonNull(targets.get(clause.operation().orElseThrow()));
        }

        private void applyPending() {
            if (pending.isEmpty()) return;
            for (RowChange done :
                    Objects.requireNonNull(targets.get(pending.getFirst().operation()))
                            .apply(List.copyOf(pending)))
                if (done != null) affected.add(done.result());
            pending.clear();
            pendingBytes = 0;
        }
    }
}
