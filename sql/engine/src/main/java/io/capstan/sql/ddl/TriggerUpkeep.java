package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Keeps triggers in step with their tables. It looks at what a statement has changed, so no
/// statement can forget it.
///
/// Invariants
/// 1. A partition has one copy of each row trigger of its parent, and no other copies. A copy
///    differs only in whether it is enabled.
/// 2. A condition has the present names of its columns.
/// 3. A transaction that has changed a table's triggers sees all rows that were written under the
///    old ones.
record TriggerUpkeep(SchemaEdit edit, SqlCatalog before) {
    void run() {
        for (TriggerDefinition trigger : affectedTriggers()) {
            if (!(edit.catalog().entry(trigger.relationOid()).orElse(null)
                    instanceof TableDefinition table)) continue;
            if (before.entry(table.oid()).orElse(null) instanceof TableDefinition old
                    && !old.equals(table)) follow(trigger, old, table);
            if (trigger.origin() != 0) checkCopy(trigger, table);
        }
        for (TriggerDefinition trigger : affectedTriggers())
            if (trigger.origin() == 0) passOn(trigger);
        for (TableDefinition table : affectedTables()) {
            if (!table.storage().isTemporary()
                    && !table.hasCells()
                    && !TriggerDefinition.of(before, table.oid())
                            .equals(TriggerDefinition.of(edit.catalog(), table.oid())))
                edit.change().excludeWriters(table);
        }
    }

    private List<TableDefinition> affectedTables() {
        return edit.catalog().changesSince(before).withAffected().later(TableDefinition.class);
    }

    /// With those of the tables above and below.
    private List<TriggerDefinition> affectedTriggers() {
        SqlCatalog catalog = edit.catalog();
        Set<Integer> oids = new TreeSet<>();
        for (TableDefinition table : affectedTables())
            for (List<TableDefinition> related :
                    List.of(catalog.ancestors(table), catalog.withDescendants(table)))
                for (TableDefinition each : related)
                    TriggerDefinition.of(catalog, each.oid())
                            .forEach(trigger -> oids.add(trigger.oid()));
        return catalog.among(TriggerDefinition.class, oids);
    }

    private void follow(TriggerDefinition trigger, TableDefinition old, TableDefinition table) {
        if (trigger.event().forEachRow()
                && trigger.action().hasTransitionTables()
                && !table.traits().parentOids().isEmpty())
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "trigger \"%s\" prevents table \"%s\" from becoming %s",
                            trigger.name(),
                            table.name(),
                            table.isPartition() ? "a partition" : "an inheritance child")
                    .withDetail(
                            "ROW triggers with transition tables are not supported "
                                    + (table.isPartition()
                                            ? "on partitions."
                                            : "in inheritance hierarchies."));
        StoredExpression condition = trigger.condition();
        if (condition == null || !before.entry(trigger.oid()).equals(Optional.of(trigger))) return;
        for (int number : condition.columns()) {
            if (table.position(number) < 0 || old.position(number) < 0) continue;
            String name = table.column(number).name();
            if (!name.equals(old.column(number).name()))
                edit.put(
                        trigger.withCondition(
                                condition.mapSql(sql ->
                                        StoredExpressions.renameColumn(
                                                sql, old.column(number).name(), name))));
        }
    }

    static void requireUnused(SchemaEdit edit, TableDefinition table, TableColumn column) {
        for (TriggerDefinition trigger : TriggerDefinition.of(edit.catalog(), table.oid())) {
            if (trigger.usedColumns().contains(column.number()))
                throw TriggerCreation.unsupported(
                                "cannot alter type of a column used in a trigger definition")
                        .withDetail(
                                edit.namesBefore().descriptions().of(trigger)
                                        + " depends on column \""
                                        + column.name()
                                        + "\"");
        }
    }

    private void checkCopy(TriggerDefinition copy, TableDefinition table) {
        TriggerDefinition origin =
                edit.catalog().object(TriggerDefinition.class, copy.origin()).orElse(null);
        if (origin == null) return;
        if (!origin.event().forEachRow()
                || !table.traits().parentOids().contains(origin.relationOid())) {
            var removal = new CascadingDrop(edit);
            removal.removeObjects(List.of(copy));
            removal.finish(true, null);
        } else if (before.object(TriggerDefinition.class, copy.oid())
                        .filter(old -> !old.name().equals(copy.name()))
                        .isPresent()
                && !copy.name().equals(origin.name())) {
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot rename trigger \"%s\" on table \"%s\"",
                            origin.name(),
                            table.name())
                    .withHint(
                            "Rename the trigger on the partitioned table \""
                                    + edit.table(origin.relationOid()).name()
                                    + "\" instead.");
        }
    }

    private void passOn(TriggerDefinition trigger) {
        if (!trigger.event().forEachRow()
                || !(edit.catalog().entry(trigger.relationOid()).orElse(null)
                        instanceof TableDefinition table)
                || !table.isPartitioned()) return;
        for (TableDefinition partition : edit.catalog().children(table.oid())) {
            TriggerDefinition old = null;
            for (TriggerDefinition own : TriggerDefinition.of(edit.catalog(), partition.oid())) {
                if (own.origin() == trigger.oid()) old = own;
                else if (own.name().equals(trigger.name()))
                    throw TriggerCreation.duplicate(own.name(), partition, "already exists");
            }
            TriggerDefinition copy = copy(trigger, table, partition, old);
            if (!copy.equals(old)) edit.put(copy);
            passOn(copy);
        }
    }

    private TriggerDefinition copy(
            TriggerDefinition trigger,
            TableDefinition table,
            TableDefinition partition,
            @Nullable TriggerDefinition old) {
        UnaryOperator<List<Integer>> numbers =
                columns ->
                        columns.stream()
                                .map(number ->
                                        partition
                                                .column(table.column(number).name())
                                                .orElseThrow()
                                                .number())
                                .toList();
        StoredExpression condition = trigger.condition();
        TriggerDefinition.Constraint constraint = trigger.constraint();
        if (old != null) constraint = old.constraint();
        else if (constraint != null)
            constraint =
                    new TriggerDefinition.Constraint(
                            edit.newId(),
                            constraint.referencedOid(),
                            constraint.deferrable(),
                            constraint.initiallyDeferred());
        return new TriggerDefinition(
                old == null ? edit.newId() : old.oid(),
                partition.oid(),
                trigger.name(),
                trigger.event(),
                numbers.apply(trigger.columns()),
                condition == null
                        ? null
                        : new StoredExpression(
                                condition.sql(),
                                numbers.apply(condition.columns()),
                                condition.bindings()),
                trigger.action(),
                constraint,
                old == null ? trigger.firing() : old.firing(),
                trigger.oid());
    }
}
