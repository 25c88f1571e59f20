package io.capstan.sql.dml;

import io.capstan.core.access.Privilege;
import io.capstan.sql.binder.ModificationBinder;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.WriteInWith;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plan of an INSERT, UPDATE or DELETE. Its writes reach the transaction when the session
/// finishes the statement.
public sealed interface DmlPlan extends WriteInWith permits InsertPlan, ChangePlan {
    /// Plans a statement of its own.
    static DmlPlan bind(Dml statement, StatementBinder binder, WriteContext context) {
        return bind(statement, binder, context, statement.with() == null);
    }

    /// `alone` says that no other part of the statement writes.
    private static DmlPlan bind(
            Dml statement, StatementBinder outer, WriteContext context, boolean alone) {
        StatementBinder binder = outer.with(statement.with());
        WritableTable table = TargetColumns.table(statement.table().name(), context);
        if (!(statement instanceof Dml.Insert))
            table = statement.table().name().only() ? table.alone() : table.withDescendants();
        binder.require(Privilege.WRITE, table.stored());
        boolean onlyInserts =
                statement instanceof Dml.Insert insert
                        && insert.onConflict() == null
                        && insert.returning().isEmpty();
        if (!onlyInserts) binder.require(Privilege.READ, table.stored());
        FromItem.Alias given = statement.table().alias();
        String alias = given == null ? null : given.name();
        return switch (statement) {
            case Dml.Insert insert ->
                    new InsertPlan(
                            insert,
                            table,
                            alias == null ? table.stored().name() : alias,
                            binder,
                            alone);
            case Dml.Update update ->
                    new ChangePlan(
                            table,
                            binder.target(table.stored(), alias, update.from(), update.where()),
                            update.assignments(),
                            update.returning());
            case Dml.Delete delete ->
                    new ChangePlan(
                            table,
                            binder.target(
                                    table.stored(),
                                    alias,
                                    delete.using(),
                                    delete.where(),
                                    RowLock.FOR_DELETE),
                            List.of(),
                            delete.returning());
        };
    }

    /// Plans the statements inside WITH.
    static ModificationBinder binder(WriteContext context) {
        return (statement, binder) -> bind((Dml) statement, binder, context, false);
    }

    /// `INSERT`, `UPDATE` or `DELETE`.
    String command();

    AffectedRows execute(Execution execution);

    List<String> explain(PlanPrinter printer);

    @Override
    default List<@Nullable Object[]> run(Execution execution) {
        return execute(execution).returned();
    }
}
