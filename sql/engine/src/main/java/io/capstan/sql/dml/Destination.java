package io.capstan.sql.dml;

import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TargetRelation;
import io.capstan.sql.binder.UpdatableView;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.TableChanges;
import io.capstan.sql.table.write.ViewChanges;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the rows of a statement go: to the table that it names, or through updatable views to the
/// relation below them. Rows and positions are always those of that base relation.
final class Destination {
    private final WriteOperation operation;
    private final TargetRelation relation;
    private final @Nullable WritableTable table;
    private final ViewRules views;
    private final PolicyChecks policies;
    private final ViewChanges.@Nullable Triggers insteadOf;

    private Destination(
            WriteOperation operation,
            TargetRelation relation,
            @Nullable WritableTable table,
            ViewRules views,
            PolicyChecks policies,
            ViewChanges.@Nullable Triggers insteadOf) {
        this.insteadOf = insteadOf;
        this.policies = policies;
        this.operation = operation;
        this.relation = relation;
        this.table = table;
        this.views = views;
    }

    static Destination of(
            QualifiedName name,
            WriteOperation operation,
            StatementBinder binder,
            WriteContext context) {
        CatalogNamespace names = context.names();
        RelationDefinition found = TargetColumns.relation(name, context);
        List<UpdatableView> levels = new ArrayList<>();
        while (found instanceof ViewDefinition view) {
            var seen = (View) (levels.isEmpty() ? names.relation(view) : levels.getLast().below());
            if (TriggerDefinition.replaces(names.catalog(), view.oid(), operation)) {
                binder.noteVolatileRoutine();
                var relation = new TargetRelation(seen, List.copyOf(levels), List.of());
                return new Destination(
                        operation,
                        relation,
                        null,
                        ViewRules.of(relation, operation, binder, names.catalog()),
                        PolicyChecks.NONE,
                        new ViewChanges.Triggers(names, view));
            }
            levels.add(ViewRules.requireUpdatable(seen, operation, names));
            Relation below = levels.getLast().below();
            found =
                    names.find(
                                    new QualifiedName(
                                            null,
                                            below.schema(),
                                            below.name(),
                                            SqlException.NO_POSITION))
                            .orElseThrow();
        }
        WritableTable table = TargetColumns.table(found, context);
        boolean only = levels.isEmpty() ? name.only() : levels.getLast().readsOnlyParent();
        if (operation != WriteOperation.INSERT)
            table = only ? table.alone() : table.withDescendants();
        if (operation != WriteOperation.DELETE) binder.noteCalls(table.called());
        if (table.hasBeforeTriggers()) binder.noteVolatileRoutine();
        var relation = new TargetRelation(table.stored(), List.copyOf(levels), List.of());
        return new Destination(
                operation,
                relation,
                table,
                ViewRules.of(relation, operation, binder, names.catalog()),
                PolicyChecks.NONE,
                null);
    }

    /// The same table for another action of MERGE or ON CONFLICT.
    Destination forOperation(WriteOperation other) {
        return new Destination(other, relation, table, views, policies, insteadOf);
    }

    /// The same under row-level security, which asks more of a statement that reads its target.
    Destination withPolicies(Dml statement, boolean readsTarget, StatementBinder binder) {
        List<SqlPrivilege> commands = new ArrayList<>();
        if (!(statement instanceof Dml.Merge)) commands.add(SqlPrivilege.valueOf(operation.name()));
        if (readsTarget) commands.add(SqlPrivilege.SELECT);
        var target = new TargetRelation(relation.base(), relation.views(), commands);
        return new Destination(
                operation,
                target,
                table,
                views,
                PolicyChecks.of(statement, target, readsTarget, binder.policies()),
                insteadOf);
    }

    PolicyChecks policies() {
        return policies;
    }

    TargetRelation relation() {
        return relation;
    }

    /// Null if triggers of a view take the rows.
    @Nullable WritableTable table() {
        return table;
    }

    /// The number of values in a row.
    int width() {
        return relation.base().columns().size();
    }

    /// The position in a row of the named relation's column at `position`.
    int basePosition(int position) {
        for (UpdatableView level : relation.views()) {
            UpdatableView.Origin origin = level.columns().get(position);
            if (origin.position() < 0)
                throw SqlErrors.of(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "cannot %s column \"%s\" of view \"%s\"",
                                operation == WriteOperation.INSERT ? "insert into" : "update",
                                level.view().columns().get(position).name(),
                                level.view().name())
                        .withDetail(origin.refusal());
            position = origin.position();
        }
        return position;
    }

    /// The name in the base relation of a column that the statement names.
    Name baseName(Name column) {
        if (relation.views().isEmpty()) return column;
        int position =
                basePosition(TargetColumns.positions(relation.named(), List.of(column)).getFirst());
        return new Name(
                relation.base().columns().get(position).name(), column.position(), column.path());
    }

    /// The table's column at this position of a row; empty for a view.
    Optional<TableColumn> column(int position) {
        return table == null
                ? Optional.empty()
                : Optional.of(table.definition().columns().get(position));
    }

    /// `values` are by position. Empty for a view.
    Stream<TableWrite> write(Map<Integer, TableWrite.Value> values) {
        if (table == null) return Stream.empty();
        SortedMap<Integer, TableWrite.Value> columns = new TreeMap<>();
        values.forEach(
                (position, value) -> columns.put(column(position).orElseThrow().number(), value));
        return Stream.of(new TableWrite(table.definition(), operation, columns, TableWrite.MANY));
    }

    /// Begins the writing of one run. `assigned` has the positions of the columns in SET.
    RowChanges open(Execution execution, List<Integer> assigned) {
        if (insteadOf != null)
            return new ViewChanges(
                    insteadOf,
                    operation,
                    (WriteContext) execution.context(),
                    assigned,
                    views.checks(execution));
        return new TableChanges(
                Objects.requireNonNull(table),
                operation,
                (WriteContext) execution.context(),
                assigned,
                policies.before(views.checks(execution), operation, execution));
    }

    /// Gives a new row its defaults: those of the views, and then those of the table.
    void complete(@Nullable Object[] row, RowChanges changes, Execution execution) {
        views.applyDefaults(row, execution);
        changes.complete(row);
    }
}
