package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Renames schemas, relations, indexes, columns and constraints, and moves relations to other
/// schemas.
record Renames(SchemaEdit edit) {
    void rename(Ddl.Rename rename) {
        changeNames(() -> renameObject(rename));
    }

    void move(ObjectDdl.MoveRelation move) {
        changeNames(() -> moveRelation(move));
    }

    private void changeNames(Runnable change) {
        NameUpdates.around(
                edit,
                () -> {
                    change.run();
                    edit.changes()
                            .withAffected()
                            .later(TableDefinition.class)
                            .forEach(this::updateSequenceNames);
                });
    }

    private void moveRelation(ObjectDdl.MoveRelation move) {
        if (edit.context().names().findIndex(move.name()).isPresent())
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "cannot change schema of index \"%s\"",
                            move.name().name())
                    .withHint("Change the schema of the table instead.");
        RelationDefinition relation = edit.relation(move.name(), move.ifExists()).orElse(null);
        if (relation == null) return;
        if (move.kind() != Ddl.ObjectKind.TABLE)
            SchemaEdit.requireKind(relation, move.name(), move.kind());
        if (relation instanceof SequenceDefinition sequence && sequence.owner() != null)
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot move an owned sequence into another schema")
                    .withDetail(
                            SqlErrors.format(
                                    "Sequence \"%s\" is linked to table \"%s\".",
                                    sequence.name(),
                                    edit.table(sequence.owner().tableOid()).name()));
        if (SchemaDefinition.isTemporary(relation.oid())
                || SchemaDefinition.namesTemporary(move.schema()))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot move objects into or out of temporary schemas");
        int schemaOid =
                edit.schemaFor(
                        new QualifiedName(
                                null, move.schema(), relation.name(), SqlException.NO_POSITION));
        if (schemaOid == relation.schemaOid()) return;
        List<RelationDefinition> moved =
                new ArrayList<>(edit.catalog().sequencesOf(relation.oid()));
        moved.addFirst(relation);
        List<String> names = new ArrayList<>(moved.stream().map(RelationDefinition::name).toList());
        if (relation instanceof TableDefinition table)
            table.indexes().forEach(index -> names.add(index.name()));
        for (String name : names)
            if (edit.isNameTaken(schemaOid, name))
                throw SqlErrors.of(
                        SqlState.DUPLICATE_TABLE,
                        "relation \"%s\" already exists in schema \"%s\"",
                        name,
                        move.schema());
        moved.forEach(each -> edit.put(each.renamed(schemaOid, each.name())));
    }

    private void renameObject(Ddl.Rename rename) {
        switch (rename.kind()) {
            case DATABASE -> new Databases(edit).rename(rename.name().name(), rename.newName());
            case SCHEMA -> renameSchema(rename.name().name(), rename.newName());
            case TABLE, INDEX, VIEW, MATERIALIZED_VIEW, SEQUENCE -> renameRelation(rename);
        }
    }

    private void renameSchema(String name, String newName) {
        var schemas = new Schemas(edit);
        int oid = schemas.find(name, false).orElseThrow().oid();
        schemas.claimName(newName, false);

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

        edit.put(relation.renamed(relation.schemaOid(), rename.newName()));
        if (relation instanceof TableDefinition) renameWholeRows(edit.table(relation.oid()));
    }

    private void renameWholeRows(TableDefinition table) {
        new StatisticsObjects(edit).rewrite(table.oid(), text -> text.inTable(table.name()));
        CatalogEntry renamed =
                StoredText.map(
                        table,
                        edit.catalog(),
                        text ->
                                text.place() == StoredText.Place.QUERY
                                        ? text.content()
                                        : text.content().inTable(table.name()));
        if (!renamed.equals(table)) edit.put(renamed);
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

        UnaryOperator<StoredExpression> rewrite =
                old ->
                        old.mapSql(sql ->
                                StoredExpressions.renameColumn(
                                        sql, column.name(), rename.newName()));
        new StatisticsObjects(edit).rewrite(table.oid(), rewrite);
        for (PublicationTable member :
                edit.catalog().childrenOf(PublicationTable.class, table.oid()))
            edit.putUnchecked(member.mapFilter(rewrite));
        CatalogEntry result =
                StoredText.map(
                        renamed,
                        edit.catalog(),
                        text ->
                                text.place() == StoredText.Place.QUERY
                                        ? text.content()
                                        : rewrite.apply(text.content()));
        NameUpdates.around(edit, () -> edit.put(result));
    }

    private void updateSequenceNames(TableDefinition table) {
        for (TableColumn column : table.columns()) {
            if (!(column.defaultValue() instanceof ColumnDefault.Value value)
                    || edit.catalog().entry(value.sequenceOid()).isEmpty()) continue;
            ColumnDefault current =
                    TableExpressions.nextValueOf(
                            edit.catalog().sequence(value.sequenceOid()), edit.catalog());
            if (!current.equals(value))
                edit.put(edit.table(table.oid()).with(column.withDefault(current)));
        }
    }
}
