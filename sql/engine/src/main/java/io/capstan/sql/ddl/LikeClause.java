package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.syntax.TableClauses;
import io.capstan.sql.syntax.TableClauses.Including;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import java.util.List;
import java.util.Set;

/// One `LIKE source INCLUDING ...` of CREATE TABLE.
final class LikeClause {
    private final SchemaEdit edit;
    private final Set<Including> including;
    private final TableDefinition source;
    private final TableCopy copy;

    LikeClause(SchemaEdit edit, int tableOid, TableClauses.Like like) {
        this.edit = edit;
        including = like.including();
        source = find(edit, like.source());
        copy = new TableCopy(edit, source, tableOid);
    }

    /// Any other relation with columns counts as a table that has only those.
    private static TableDefinition find(SchemaEdit edit, QualifiedName name) {
        CatalogNamespace names = edit.namesBefore();
        Relation relation = names.relation(name.schema(), name.name()).orElse(null);
        if (relation == null
                && names.type(name.schema(), name.name())
                                .flatMap(edit.catalog().types()::entryOf)
                                .orElse(null)
                        instanceof CompositeDefinition type
                && type.name().equals(name.name()))
            return withColumns(type.oid(), type.name(), type.attributes());
        if (relation == null && names.findIndex(name).isEmpty())
            throw CatalogNamespace.undefinedRelation(name).at(name.position());
        if (relation == null
                || edit.catalog().entry(relation.oid()).orElse(null) instanceof SequenceDefinition)
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "relation \"%s\" is invalid in LIKE clause",
                            name.name())
                    .withDetail(
                            "This operation is not supported for "
                                    + (relation == null ? "indexes." : "sequences."))
                    .at(name.position());
        edit.context().require(Need.of(SqlPrivilege.SELECT, relation).withinPolicies());
        names.requireWhole(relation.oid(), _ -> true);
        if (relation instanceof StoredTable stored) return stored.definition();
        return withColumns(
                relation.oid(),
                relation.name(),
                relation.columns().stream()
                        .map(column ->
                                TableColumn.of(column.number(), column.name(), column.type()))
                        .toList());
    }

    private static TableDefinition withColumns(int oid, String name, List<TableColumn> columns) {
        TableDefinition table = TableDefinition.empty(oid, 0, name, TableStorage.temporary(0));
        for (TableColumn column : columns) table = table.with(column);
        return table;
    }

    List<TableColumn> columns() {
        return source.columns();
    }

    /// Call it once the table has all its columns.
    void copyColumnDetails() {
        for (TableColumn column : source.columns()) {
            switch (column.defaultValue()) {
                case ColumnDefault.None _ -> {}
                case ColumnDefault.Value _ ->
                        ifIncluding(Including.DEFAULTS, () -> copy.copyDefault(column));
                case ColumnDefault.Generated _ ->
                        ifIncluding(Including.GENERATED, () -> copy.copyDefault(column));
                case ColumnDefault.Identity identity ->
                        ifIncluding(Including.IDENTITY, () -> copy.copyIdentity(column, identity));
            }
            ifIncluding(Including.STORAGE, () -> copy.copyTuning(column, "storage"));
            ifIncluding(Including.COMPRESSION, () -> copy.copyTuning(column, "compression"));
            ifIncluding(
                    Including.COMMENTS,
                    () ->
                            copy.copyComment(
                                    source.oid(),
                                    column.number(),
                                    copy.targetOid(),
                                    copy.map(column.number())));
        }
    }

    void copyConstraints() {
        ifIncluding(Including.CONSTRAINTS, () -> source.checks().forEach(this::copyCheck));
        ifIncluding(
                Including.INDEXES,
                () ->
                        source.indexes().stream()
                                .filter(index -> !OutgrownIndexes.isSpare(index))
                                .forEach(this::copyIndex));
    }

    private void copyCheck(CheckConstraint check) {
        PartTraits traits = source.traits().of(check.oid()).withLocal(true);
        TableDefinition target = edit.table(copy.targetOid());
        CheckConstraint inherited =
                target.checks().stream()
                        .filter(own ->
                                own.name().equals(check.name())
                                        && own.condition().meansSameAs(check.condition())
                                        && !target.traits().of(own.oid()).local())
                        .findFirst()
                        .orElse(null);
        if (inherited != null) {
            edit.notice(
                    Notice.of(
                            "merging constraint \""
                                    + check.name()
                                    + "\" with inherited definition"));
            edit.put(target.with(inherited.oid(), traits));
        }
        copyComment(
                check.oid(), inherited != null ? inherited.oid() : copy.copy(check, traits, true));
    }

    private void copyIndex(IndexDefinition index) {
        IndexDefinition copied = copy.copy(index, 0);
        copyComment(index.oid(), copied.oid());
        if (index.isConstraint()) copyComment(index.constraintOid(), copied.constraintOid());
    }

    private void copyComment(int oid, int copyOid) {
        ifIncluding(Including.COMMENTS, () -> copy.copyComment(oid, 0, copyOid, 0));
    }

    private void ifIncluding(Including part, Runnable action) {
        if (including.contains(part)) action.run();
    }
}
