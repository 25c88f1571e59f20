package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.Inheritance;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.TableConstraint;
import java.util.List;
import java.util.function.BiConsumer;

/// Carries an action of ALTER TABLE on to the partitions or children of a table, and refuses one
/// that would make a table differ from its parent. [InheritedParts] does so for constraints.
///
/// @param single applies an action to one table, given by its oid
record RecursiveAlteration(SchemaEdit edit, int tableOid, BiConsumer<Integer, AlterAction> single) {
    private TableDefinition table() {
        return edit.table(tableOid);
    }

    private boolean only() {
        return edit.leavesChildrenOf(tableOid) && !edit.catalog().children(tableOid).isEmpty();
    }

    void apply(AlterAction action) {
        TableDefinition table = table();
        if (!table.isPartitioned()
                && table.traits().parentOids().isEmpty()
                && edit.catalog().children(tableOid).isEmpty()) {
            single.accept(tableOid, action);
            return;
        }
        switch (action) {
            case AlterAction.AddColumn add -> addColumn(add);
            case AlterAction.DropColumn drop -> dropColumn(drop);
            case AlterAction.RenameColumn rename -> {
                refuseOnly(
                        "inherited column \"%s\" must be renamed in child tables too",
                        rename.column());
                refuseInheritedBelow(rename.column(), "cannot rename inherited column \"%s\"");
                applyToAll(action);
            }
            case AlterAction.SetType set -> setType(set);
            case AlterAction.SetNotNull set -> setNotNull(set);
            case AlterAction.DropExpression drop -> {
                if (only())
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
                refuseInheritedBelow(
                        drop.column(), "cannot drop generation expression from inherited column");
                applyToAll(action);
            }
            case AlterAction.SetDefault _, AlterAction.TuneColumn _ -> applyToAll(action);
            case AlterAction.AddConstraint add -> addConstraint(add);
            case AlterAction.DropConstraint drop -> {
                if (isInherited(drop.name()))
                    throw invalid(
                            "cannot drop inherited constraint \"%s\" of relation \"%s\"",
                            drop.name(), table.name());
                // `pg_dump --clean` says ONLY for keys, which go from the partitions all the same.
                if (table.isPartitioned()
                        && table.checks().stream()
                                .anyMatch(check -> check.name().equals(drop.name())))
                    refuseOnly(
                            "cannot remove constraint from only the partitioned table when partitions exist");
                single.accept(tableOid, action);
            }
            case AlterAction.RenameConstraint rename -> {
                if (InheritedParts.inheritable(table).stream()
                        .anyMatch(check -> check.name().equals(rename.name()))) {
                    refuseOnly(
                            "inherited constraint \"%s\" must be renamed in child tables too",
                            rename.name());
                    if (isInherited(rename.name()))
                        throw invalid("cannot rename inherited constraint \"%s\"", rename.name());
                }
                single.accept(tableOid, action);
            }
            case AlterAction.AlterConstraint change when isInherited(change.name()) ->
                    throw SqlErrors.of(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "cannot alter constraint \"%s\" on relation \"%s\"",
                            change.name(),
                            table.name());
            default -> single.accept(tableOid, action);
        }
    }

    private boolean isInherited(String constraint) {
        return table().constraintOids().containsKey(constraint)
                && Inheritance.ofConstraint(edit.catalog(), table(), constraint) > 0;
    }

    private List<TableDefinition> affected() {
        return only() ? List.of(table()) : edit.catalog().withDescendants(table());
    }

    private void applyToAll(AlterAction action) {
        for (TableDefinition table : affected()) {
            edit.requireNoDeferredChecks(table, "ALTER TABLE");
            single.accept(table.oid(), action);
        }
    }

    private void refuseOnly(String template, Object... values) {
        if (only()) throw invalid(template, values);
    }

    /// The table or one below it has the column from a parent that the statement does not change.
    private void refuseInheritedBelow(String column, String template) {
        List<Integer> changed = affected().stream().map(TableDefinition::oid).toList();
        for (TableDefinition table : affected())
            for (int parent : table.traits().parentOids())
                if (!changed.contains(parent) && edit.table(parent).column(column).isPresent())
                    throw invalid(template, column);
    }

    private void refuseKeyColumn(TableDefinition table, String name, String verb) {
        PartitionKey key = table.traits().key();
        if (key != null
                && table.column(name).filter(column -> key.uses(column.number())).isPresent())
            throw invalid(
                    "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\"",
                    verb, name, table.name());
    }

    private void setType(AlterAction.SetType set) {
        refuseInheritedBelow(set.column(), "cannot alter inherited column \"%s\"");
        affected().forEach(table -> refuseKeyColumn(table, set.column(), "alter"));
        if (table().column(set.column()).isPresent())
            refuseOnly(
                    "type of inherited column \"%s\" must be changed in child tables too",
                    set.column());
        applyToAll(set);
    }

    private void setNotNull(AlterAction.SetNotNull set) {
        TableDefinition table = table();
        if (!set.notNull() && table.isPartitioned())
            refuseOnly(
                    "cannot remove constraint from only the partitioned table when partitions exist");
        if (!set.notNull()
                && table.isPartition()
                && edit.catalog()
                        .ancestors(table)
                        .getFirst()
                        .column(set.column())
                        .filter(TableColumn::notNull)
                        .isPresent())
            throw invalid("column \"%s\" is marked NOT NULL in parent table", set.column());
        applyToAll(set);
        if (!set.notNull() || !table.isPartitioned()) return;
        for (TableDefinition below : edit.catalog().withDescendants(table()))
            if (!SchemaEdit.requireColumn(below, set.column()).notNull())
                throw invalid("constraint must be added to child tables too")
                        .withDetail(
                                SqlErrors.format(
                                        "Column \"%s\" of relation \"%s\" is not already NOT NULL.",
                                        set.column(), below.name()))
                        .withHint("Do not specify the ONLY keyword.");
    }

    private void addConstraint(AlterAction.AddConstraint add) {
        if (add.constraint() instanceof TableConstraint.Check check && !check.noInherit())
            refuseOnly("constraint must be added to child tables too");
        if (add.constraint() instanceof TableConstraint.ForeignKey key
                && table().isPartitioned()
                && edit.leavesChildrenOf(tableOid))
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE,
                    "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\"",
                    table().name(),
                    key.referencedTable().name());
        single.accept(tableOid, add);
        if (add.constraint() instanceof TableConstraint.PrimaryKey key)
            key.columns().forEach(column -> setNotNull(new AlterAction.SetNotNull(column, true)));
    }

    /// Each table gets its column and values before the next, and constraints come last.
    private void addColumn(AlterAction.AddColumn add) {
        ColumnDefinition written = add.column();
        if (table().isPartition()) throw Parents.wrongType("cannot add column to a partition");
        if (table().column(written.name()).isPresent()
                || edit.catalog().children(tableOid).isEmpty()) {
            single.accept(tableOid, add);
            return;
        }
        refuseOnly("column must be added to child tables too");
        if (written.identity() != null)
            throw invalid("cannot recursively add identity column to table that has child tables");
        new NewColumns(edit, tableOid).add(List.of(written));
        TableDefinition parent = table();
        fillLastColumn(tableOid);
        for (TableDefinition child : affected())
            if (child.oid() != tableOid)
                inherit(parent, parent.columns().getLast(), edit.table(child.oid()));
        written.constraints()
                .forEach(constraint ->
                        addConstraint(new AlterAction.AddConstraint(constraint, false)));
    }

    private void inherit(TableDefinition parent, TableColumn column, TableDefinition child) {
        TableColumn own = child.column(column.name()).orElse(null);
        if (own != null) {
            if (!own.type().equals(column.type())) throw Parents.differentType(child, column);
            edit.notice(
                    Notice.of(
                            SqlErrors.format(
                                    "merging definition of column \"%s\" for child \"%s\"",
                                    column.name(), child.name())));
            return;
        }
        edit.requireNoDeferredChecks(child, "ALTER TABLE");
        var copy = new TableCopy(edit, parent, child.oid());
        int number = copy.addColumn(column).number();
        copy.copyDefault(column);
        edit.put(edit.table(child.oid()).with(child.traits().withLocal(number, false)));
        fillLastColumn(child.oid());
    }

    private void fillLastColumn(int oid) {
        TableDefinition table = edit.table(oid);
        new ColumnAlteration(edit, table, table.columns().getLast()).fillWithDefault();
        new StorageUpdate(edit).run();
    }

    private void dropColumn(AlterAction.DropColumn drop) {
        if (table().column(drop.column()).isPresent()) {
            if (Inheritance.ofColumn(edit.catalog(), table(), drop.column()) > 0)
                throw invalid("cannot drop inherited column \"%s\"", drop.column());
            affected().forEach(table -> refuseKeyColumn(table, drop.column(), "drop"));
            if (table().isPartitioned())
                refuseOnly(
                        "cannot drop column from only the partitioned table when partitions exist");
        }
        dropDownwards(tableOid, drop);
    }

    /// A child keeps a column that is also its own, or that of another parent. Children come first,
    /// because their defaults may use the parent's sequence.
    private void dropDownwards(int oid, AlterAction.DropColumn drop) {
        for (TableDefinition listed : edit.catalog().children(oid)) {
            TableDefinition child = edit.table(listed.oid());
            TableColumn own = child.column(drop.column()).orElse(null);
            if (own == null || child.traits().isLocal(own.number())) continue;
            if (only()) edit.put(child.with(child.traits().withLocal(own.number(), true)));
            else if (Inheritance.ofColumn(edit.catalog(), child, own.name()) == 1)
                dropDownwards(child.oid(), drop);
        }
        single.accept(oid, drop);
    }

    private static SqlException invalid(String template, Object... values) {
        return SqlErrors.of(SqlState.INVALID_TABLE_DEFINITION, template, values);
    }
}
