package io.capstan.sql.dml;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.plan.Leakproof;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.table.write.ExclusionChecks;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.TableChanges;
import io.capstan.sql.table.write.TableWriter;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// ON CONFLICT. Its arbiters are the unique indexes whose duplicates it handles; a duplicate in any
/// other index is still an error.
final class ConflictClause {
    private final Destination updated;
    private final TableDefinition table;
    private final List<IndexDefinition> arbiters;
    private final @Nullable SetClause set;
    private final @Nullable RowExpression condition;
    private final List<Intent> intentsOfInsert;

    /// Whether the condition must not see a row that row-level security hides.
    private final boolean mayLeak;

    ConflictClause(Dml.OnConflict clause, Destination destination, RowScope scope) {
        WritableTable target = destination.table();
        if (target == null)
            throw SqlException.unsupported("ON CONFLICT on a view with an INSTEAD OF trigger");
        table = target.definition();
        updated = destination.forOperation(WriteOperation.UPDATE);
        boolean updates = !clause.assignments().isEmpty();
        if (updates && clause.target().isEmpty() && clause.constraint() == null) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "ON CONFLICT DO UPDATE requires inference specification or constraint"
                                    + " name")
                    .withHint("For example, ON CONFLICT (column_name).")
                    .at(clause.position());
        }
        boolean throughView = !destination.relation().views().isEmpty();
        arbiters =
                Arbiters.of(
                        clause,
                        table,
                        throughView ? scope.onlyTable(target.stored()) : scope,
                        scope);
        RowScope both =
                throughView
                        ? scope.and("excluded", destination.relation())
                        : scope.and("excluded", target.stored().columns());
        set =
                updates
                        ? new SetClause(
                                updated, both, clause.assignments(), SetIntents.Use.ON_CONFLICT)
                        : null;
        intentsOfInsert =
                SetIntents.ofConditionalInsert(
                        updated, set == null ? List.of() : set.intentsOfInsert());
        condition = clause.where() == null ? null : both.condition(clause.where(), Clause.WHERE);
        mayLeak =
                condition != null
                        && !Leakproof.isSafe(condition.expression(), condition.slots().toSet());
    }

    boolean isReplayable() {
        return (set == null || set.isReplayable())
                && (condition == null || Replay.allows(condition.expression()));
    }

    Stream<TableWrite> write() {
        return set == null ? Stream.empty() : set.write();
    }

    List<String> explain() {
        return List.of(
                "Conflict Resolution: " + (set == null ? "NOTHING" : "UPDATE"),
                "Conflict Arbiter Indexes: "
                        + arbiters.stream()
                                .map(IndexDefinition::name)
                                .collect(Collectors.joining(", ")));
    }

    /// Begins one run, which inserts through `inserts`.
    Run open(Execution execution, RowChanges inserts) {

        return new Run(
                execution,
                (TableChanges) inserts,
                set == null ? null : (TableChanges) updated.open(execution, set.columns()));
    }

    /// The clause in one run of the statement.
    final class Run {
        private final Execution execution;
        private final TableChanges inserts;
        private final @Nullable TableChanges updates;
        private final List<ExclusionChecks> exclusions;

        private Run(Execution execution, TableChanges inserts, @Nullable TableChanges updates) {
            this.execution = execution;
            this.inserts = inserts;
            this.updates = updates;
            exclusions =
                    arbiters.stream()
                            .filter(IndexDefinition::isExclusion)
                            .map(index ->
                                    ExclusionChecks.of(
                                            table, index, (WriteContext) execution.context()))
                            .toList();
        }

        /// The triggers of one row must see the outcome of the one before.
        void insert(List<@Nullable Object[]> batch, AffectedRows affected) {
            if (!inserts.hasTriggers()) insertPrepared(batch, affected);
            else
                for (RowChange change : RowChange.inserting(batch))
                    if (inserts.prepare(change))
                        insertPrepared(List.<@Nullable Object[]>of(change.result()), affected);
        }

        private void insertPrepared(List<@Nullable Object[]> batch, AffectedRows affected) {
            for (@Nullable Object[] row : batch)
                updated.policies().requireWritable(WriteOperation.INSERT, row, execution);
            TableWriter writer = inserts.writer();
            RowStore snapshot = ((WriteContext) execution.context()).transaction().rows(table);
            List<@Nullable Object[]> rows =
                    updates != null
                            ? batch
                            : writer.withoutVisibleDuplicates(batch, arbiters, snapshot);
            writer.lockKeysOf(
                    rows,
                    updates == null
                            ? List.of()
                            : writer.visibleDuplicates(rows, arbiters, snapshot));
            for (@Nullable Object[] row : rows) {
                if (updates == null && writer.hasDuplicate(row, arbiters)) continue;
                if (exclusions.stream().anyMatch(exclusion -> exclusion.excludes(row, writer)))
                    continue;
                exclusions.forEach(exclusion -> exclusion.admit(row));
                @Nullable Object[] existing =
                        updates == null ? null : writer.findDuplicate(row, arbiters);
                if (updates == null || existing == null) {
                    SetIntents.announce(updated, row, intentsOfInsert, execution);
                    inserts.write(List.of(new RowChange(null, row)));
                    affected.add(row);
                    continue;
                }
                @Nullable Object[] result = resolve(existing, row, execution, updates);
                if (result == null) continue;
                writer.requireInPlace(existing, result);
                RowChange done = updates.apply(List.of(new RowChange(existing, result))).getFirst();
                if (done != null) affected.addUpdated(done.result());
            }
        }
    }

    /// The row that replaces `existing`, or null to leave it.
    private @Nullable Object @Nullable [] resolve(
            @Nullable Object[] existing,
            @Nullable Object[] excluded,
            Execution execution,
            RowChanges updates) {
        if (set == null) return null;
        if (updates.hasWritten(existing)) {
            throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "ON CONFLICT DO UPDATE command cannot affect row a second time")
                    .withHint("Remove the rows with equal keys from the statement.");
        }
        @Nullable Object[] both = Arrays.copyOf(existing, existing.length + excluded.length);
        System.arraycopy(excluded, 0, both, existing.length, excluded.length);
        if (mayLeak)
            updated.policies().requireChangeable(WriteOperation.UPDATE, existing, execution);
        if (condition != null && !Objects.equals(condition.evaluate(execution, both), true))
            return null;
        if (!mayLeak)
            updated.policies().requireChangeable(WriteOperation.UPDATE, existing, execution);
        return set.apply(execution, both, updates);
    }
}
