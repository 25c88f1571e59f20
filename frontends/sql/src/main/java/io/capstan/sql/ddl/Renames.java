package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Renames schemas, relations, indexes, columns and constraints. A view is stored as text, so what
/// it names cannot be renamed.
record Renames(SchemaEdit edit) {
    void rename(Ddl.Rename rename) {
        switch (rename.kind()) {
            case DATABASE -> new Databases(edit).rename(rename.name().name(), rename.newName());
            case SCHEMA -> renameSchema(rename.name().name(), rename.newName());
            case TABLE, INDEX, VIEW, MATERIALIZED_VIEW, SEQUENCE -> renameRelation(rename);
        }
        edit.catalog().tables().forEach(this::updateSequenceNames);
    }

    private void renameSchema(String name, String newName) {
        var schemas = new Schemas(edit);
        int oid = schemas.find(name, false).orElseThrow().oid();
        schemas.claimName(newName, false);
        for (RelationDefinition relation : edit.catalog().relations()) {
            if (relation.schemaOid() == oid)
                refuseIfAny(new Views(edit).reading(relation.oid()), "schema");
        }
        edit.put(new SchemaDefinition(oid, newName));
    }

    private void renameRelation(Ddl.Rename rename) {
        // As in PostgreSQL, ALTER TABLE and ALTER INDEX rename any kind of relation.
        boolean anyKind =
                rename.kind() == Ddl.ObjectKind.TABLE || rename.kind() == Ddl.ObjectKind.INDEX;
        Optional<SqlCatalog.TableIndex> index = edit.context().names().findIndex(rename.name());
        if (anyKind && index.isPresent()) {
            renameIndex(index.get().table(), index.get().index(), rename.newName());
            return;
        }
        RelationDefinition relation = edit.relation(rename.name(), rename.ifExists()).orElse(null);
        if (relation == null) return;
        if (!anyKind) SchemaEdit.requireKind(relation, rename.name(), rename.kind());
        edit.claimName(relation.schemaOid(), rename.newName(), false);
        refuseIfAny(new Views(edit).reading(relation.oid()), relation.kindName());
        edit.put(relation.renamed(relation.schemaOid(), rename.newName()));
    }

    private void renameIndex(TableDefinition table, IndexDefinition index, String newName) {
        edit.claimName(table.schemaOid(), newName, false);
        if (index.isConstraint()) Constraints.requireFreeName(table, newName);
        edit.put(table.with(index.withName(newName)));
    }

    void renameConstraint(TableDefinition table, AlterAction.RenameConstraint rename) {
        Integer oid = table.constraintOids().get(rename.name());
        if (oid == null) throw Constraints.undefined(table, rename.name());
        String name = rename.newName();
        table.indexes().stream()
                .filter(index -> index.constraintOid() == oid)
                .forEach(index -> renameIndex(table, index, name));
        Constraints.requireFreeName(table, name);
        table.checks().stream()
                .filter(check -> check.oid() == oid)
                .forEach(check -> edit.put(table.with(check.withName(name))));
        table.foreignKeys().stream()
                .filter(key -> key.oid() == oid)
                .forEach(key -> edit.put(table.with(key.withName(name))));
    }

    void renameColumn(TableDefinition table, AlterAction.RenameColumn rename) {
        TableColumn column =
                table.column(rename.column())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_COLUMN,
                                        "column \"%s\" does not exist",
                                        rename.column()));
        if (table.column(rename.newName()).isPresent())
            throw TableAlteration.duplicateColumn(table, rename.newName());
        TableDefinition renamed = table.with(column.withName(rename.newName()));
        refuseIfAny(new Views(edit).changedBy(renamed), "column");
        UnaryOperator<StoredExpression> rewrite =
                old ->
                        new StoredExpression(
                                StoredExpressions.renameColumn(
                                        old.sql(), column.name(), rename.newName()),
                                old.columns());
        for (IndexDefinition index : table.indexes())
            renamed = renamed.with(index.mapExpressions(rewrite));
        new StatisticsObjects(edit).rewrite(table.oid(), rewrite);
        PartitionKey key = table.traits().key();
        if (key != null)
            renamed = renamed.with(renamed.traits().withKey(key.mapExpressions(rewrite)));
        for (CheckConstraint check : table.checks())
            renamed = renamed.with(check.withCondition(rewrite.apply(check.condition())));
        for (TableColumn other : renamed.columns()) {
            if (other.defaultValue() instanceof ColumnDefault.Generated generated)
                renamed =
                        renamed.with(
                                other.withDefault(
                                        new ColumnDefault.Generated(
                                                rewrite.apply(generated.expression()))));
        }
        edit.put(renamed);
    }

    private void updateSequenceNames(TableDefinition table) {
        for (TableColumn column : table.columns()) {
            if (!(column.defaultValue() instanceof ColumnDefault.Value value)) continue;
            ColumnDefault current = new SequenceCalls(edit).withCurrentNames(value);
            if (!current.equals(value))
                edit.put(edit.table(table.oid()).with(column.withDefault(current)));
        }
    }

    static void refuseIfAny(List<ViewDefinition> views, String kind) {
        if (views.isEmpty()) return;
        throw SqlException.unsupported(
                        "renaming a "
                                + kind
                                + " that view \""
                                + views.getFirst().name()
                                + "\" uses")
                .withHint("Drop the view, rename, and create the view again in one transaction.");
    }
}
