package io.capstan.sql.dml;

import io.capstan.sql.binder.ModificationBinder;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TargetRelation;
import io.capstan.sql.binder.WriteInWith;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The plan of an INSERT, UPDATE, DELETE or MERGE. Its writes reach the transaction when the
/// session finishes the statement.
public sealed interface DmlPlan extends WriteInWith permits InsertPlan, ChangePlan, MergePlan {
    /// Plans a statement of its own.
    static DmlPlan bind(Dml statement, StatementBinder binder, WriteContext context) {
        return bind(statement, binder, context, statement.with() == null);
    }

    /// `alone` says that no other part of the statement writes.
    private static DmlPlan bind(
            Dml statement, StatementBinder outer, WriteContext context, boolean alone) {
        StatementBinder binder = outer.with(statement);
        if (statement instanceof Dml.Merge merge) MergePlan.refuseUnsupported(merge, context);
        WriteOperation operation =
                switch (statement) {
                    case Dml.Insert _ -> WriteOperation.INSERT;
                    case Dml.Update _, Dml.Merge _ -> WriteOperation.UPDATE;
                    case Dml.Delete _ -> WriteOperation.DELETE;
                };
        Destination destination =
                Destination.of(statement.table().name(), operation, binder, context);
        boolean hasPolicies =
                binder.policies()
                        .of(destination.relation().base(), destination.relation().viewOid())
                        .isPresent();
        if (hasPolicies)
            destination =
                    destination.withPolicies(statement, statement instanceof Dml.Merge, binder);
        DmlPlan plan = bind(statement, destination, binder, alone);
        // Only binding shows whether the statement reads its target, so that the policies for
        // SELECT apply.
        if (hasPolicies
                && !(statement instanceof Dml.Merge)
                && new WriteRights(destination, binder).readsTarget(statement)) {
            destination = destination.withPolicies(statement, true, binder);
            plan = bind(statement, destination, binder, alone);
        }
        new WriteRights(destination, binder)
                .require(statement, plan instanceof InsertPlan insert ? insert.valueCount() : 0);
        return plan;
    }

    private static DmlPlan bind(
            Dml statement, Destination destination, StatementBinder binder, boolean alone) {
        TargetRelation target = destination.relation();
        FromItem.Alias given = statement.table().alias();
        String alias = given == null ? target.named().name() : given.name();
        return switch (statement) {
            case Dml.Insert insert -> new InsertPlan(insert, destination, alias, binder, alone);
            case Dml.Merge merge ->
                    new MergePlan(merge, destination, binder.merge(target, alias, merge));
            case Dml.Update update ->
                    new ChangePlan(
                            destination,
                            binder.target(
                                    target,
                                    alias,
                                    update.from(),
                                    update.where(),
                                    RowLock.FOR_WRITE),
                            update.from().isEmpty() ? update.where() : null,
                            update.assignments(),
                            update.returning());
            case Dml.Delete delete ->
                    new ChangePlan(
                            destination,
                            binder.target(
                                    target,
                                    alias,
                                    delete.using(),
                                    delete.where(),
                                    RowLock.FOR_DELETE),
                            delete.using().isEmpty() ? delete.where() : null,
                            List.of(),
                            delete.returning());
        };
    }

    /// Plans the statements inside WITH.
    static ModificationBinder binder(WriteContext context) {
        return (statement, binder) -> {
            if (statement instanceof Dml.Merge)
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED, "MERGE not supported in WITH query");
            return bind((Dml) statement, binder, context, false);
        };
    }

    /// `INSERT`, `UPDATE`, `DELETE` or `MERGE`.
    String command();

    AffectedRows execute(Execution execution);

    List<String> explain(PlanPrinter printer);

    /// Without those of triggers and foreign keys.
    Stream<TableWrite> writes();

    /// Whether the event loop may run it, undo its writes, and run it again.
    default boolean isReplayable() {
        return false;
    }

    /// Whether it is an INSERT for which every duplicate is an error.
    default boolean onlyInserts() {
        return false;
    }

    /// The table, if this is a plain INSERT of VALUES whose rows concern nothing but that table.
    default @Nullable WritableTable independentTarget() {
        return null;
    }

    /// The complete rows of such an INSERT, which the caller must write.
    default List<@Nullable Object[]> newRows(Execution execution) {
        return List.of();
    }

    @Override
    default List<@Nullable Object[]> run(Execution execution) {
        return ((WriteContext) execution.context())
                .writes()
                .asPart(() -> execute(execution))
                .returned();
    }
}
