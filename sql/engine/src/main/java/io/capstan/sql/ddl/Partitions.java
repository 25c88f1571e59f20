package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.TableBuilder;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/// ATTACH and DETACH PARTITION, of tables and of indexes.
///
/// A writer chooses a partition by the catalog that it has, and its commit depends on the version
/// of that partition. So every table whose bounds change gets a new version, also a default
/// partition that loses some keys to a new one, and its rows are checked only once its writers are
/// excluded. The writers of all other partitions go on.
record Partitions(SchemaEdit edit) {
    void attach(TableDefinition parent, AlterAction.Attach attach) {
        requirePartitioned(parent);
        TableDefinition child = edit.requireTable(attach.partition());
        if (child.isPartition())
            throw Parents.wrongType("\"" + child.name() + "\" is already a partition");
        if (!child.traits().parentOids().isEmpty())
            throw Parents.wrongType("cannot attach inheritance child as partition");
        if (!child.isPartitioned() && !edit.catalog().children(child.oid()).isEmpty())
            throw Parents.wrongType("cannot attach inheritance parent as partition");
        requireSamePersistence(parent, child, "attach");
        edit.requireNoDeferredChecks(child, "ALTER TABLE");
        for (TableColumn column : child.columns())
            if (parent.column(column.name()).isEmpty())
                throw Parents.mismatch(
                                "table \"%s\" contains column \"%s\" not found in parent \"%s\"",
                                child.name(), column.name(), parent.name())
                        .withDetail(
                                "The new partition may contain only the columns present in parent.");
        PartitionBound bound =
                new PartitionDefinitions(edit, parent)
                        .bound(Objects.requireNonNull(attach.bound()), child.name());
        new Parents(edit).link(parent, child, bound);
        inheritKeys(parent, child.oid());
        revise(edit.table(child.oid()));
        new StorageUpdate(edit).run();
        requireFitting(
                edit.table(child.oid()),
                "partition constraint of relation \"%s\" is violated by some row");
        shrinkDefault(parent, child.oid());
    }

    static void requireSamePersistence(TableDefinition parent, TableDefinition child, String verb) {
        boolean temporary = child.storage().isTemporary();
        if (temporary != parent.storage().isTemporary())
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE,
                    "cannot %s a %s relation as partition of %s relation \"%s\"",
                    verb,
                    temporary ? "temporary" : "permanent",
                    temporary ? "permanent" : "temporary",
                    parent.name());
    }

    void inheritKeys(TableDefinition parent, int childOid) {
        var parts = new InheritedParts(edit);
        parent.indexes().forEach(index -> parts.inherit(parent, index, childOid));
        parent.foreignKeys().forEach(key -> parts.inherit(parent, key, childOid));
    }

    /// The default partition must have no row that belongs to the new partition.
    void shrinkDefault(TableDefinition parent, int newPartitionOid) {
        TableDefinition rest =
                edit.context().names().partitions(parent).defaultPartition().orElse(null);
        if (rest == null || rest.oid() == newPartitionOid) return;
        revise(rest);
        requireFitting(
                rest,
                "updated partition constraint for default partition \"%s\" would be violated by some row");
    }

    private void requireFitting(TableDefinition top, String message) {
        for (TableDefinition table : edit.catalog().withDescendants(edit.table(top.oid()))) {
            if (table.isPartitioned()) continue;
            edit.change().excludeWriters(table);
            if (!new TableBuilder(edit.context(), table).fitsPartition())
                throw SqlErrors.of(SqlState.CHECK_VIOLATION, message, table.name())
                        .withTable(edit.catalog().schema(table.schemaOid()).name(), table.name());
        }
    }

    /// Gives the table and all below it a new version.
    void revise(TableDefinition top) {
        for (TableDefinition table : edit.catalog().withDescendants(edit.table(top.oid())))
            edit.putUnchecked(table.with(table.traits().revised()));
    }

    void detach(TableDefinition parent, AlterAction.Detach detach) {
        requirePartitioned(parent);
        TableDefinition child = edit.requireTable(detach.partition());
        if (!child.traits().parentOids().contains(parent.oid()))
            throw SqlErrors.of(
                    SqlState.UNDEFINED_TABLE,
                    "relation \"%s\" is not a partition of relation \"%s\"",
                    child.name(),
                    parent.name());
        if (detach.concurrently()
                && edit.context().names().partitions(parent).defaultPartition().isPresent())
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot detach partitions concurrently when a default partition exists");
        edit.requireNoDeferredChecks(child, "ALTER TABLE");
        List<SqlCatalog.Reference> references = edit.catalog().referencesToRowsOf(parent);
        new Parents(edit).unlink(parent, child);
        revise(child);
        new StorageUpdate(edit).run();
        if (!references.isEmpty())
            edit.catalog()
                    .withDescendants(edit.table(child.oid()))
                    .forEach(edit.change()::excludeWriters);
        for (SqlCatalog.Reference reference : references) requireParentsStay(reference, child);
    }

    private void requireParentsStay(SqlCatalog.Reference reference, TableDefinition removed) {
        TableDefinition referring = edit.table(reference.child().oid());
        if (!reference.key().validated()) return;
        edit.change().excludeWriters(referring);
        try {
            new TableBuilder(edit.context(), referring).validateForeignKey(reference.key());
        } catch (SqlException violation) {
            if (violation.state() != SqlState.FOREIGN_KEY_VIOLATION) throw violation;
            throw SqlErrors.of(
                            SqlState.FOREIGN_KEY_VIOLATION,
                            "removing partition \"%s\" violates foreign key constraint \"%s\"",
                            removed.name(),
                            reference.key().name())
                    .withConstraint(reference.key().name());
        }
    }

    private static void requirePartitioned(TableDefinition table) {
        if (!table.isPartitioned())
            throw SqlErrors.of(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "table \"%s\" is not partitioned",
                    table.name());
    }

    void attachIndex(SqlCatalog.TableIndex parent, QualifiedName name) {
        String parentName = parent.index().name();
        if (!parent.table().isPartitioned())
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "ALTER action ATTACH PARTITION cannot be performed on relation \"%s\"",
                            parentName)
                    .withDetail("This operation is not supported for indexes.");
        if (edit.find(name).isPresent())
            throw SqlErrors.of(
                    SqlState.INVALID_OBJECT_DEFINITION, "\"%s\" is not an index", name.name());
        SqlCatalog.TableIndex child =
                edit.context()
                        .names()
                        .findIndex(name)
                        .orElseThrow(() -> CatalogNamespace.undefinedRelation(name));
        TableDefinition table = child.table();
        PartTraits traits = table.traits().of(child.index().oid());
        if (traits.parentOid() == parent.index().oid()) return;
        SqlState state = SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
        BiFunction<SqlState, String, SqlException> refusal =
                (code, detail) ->
                        SqlErrors.of(
                                        code,
                                        "cannot attach index \"%s\" as a partition of index \"%s\"",
                                        name.name(),
                                        parentName)
                                .withDetail(detail);
        if (InheritedParts.attachedTo(parent.index().oid(), table).isPresent())
            throw refusal.apply(
                    state,
                    "Another index is already attached for partition \"" + table.name() + "\".");
        if (traits.parentOid() != 0)
            throw refusal.apply(
                    state, "Index \"" + name.name() + "\" is already attached to another index.");
        if (!table.traits().parentOids().contains(parent.table().oid()))
            throw refusal.apply(
                    state,
                    SqlErrors.format(
                            "Index \"%s\" is not an index on any partition of table \"%s\".",
                            name.name(), parent.table().name()));
        if (!new InheritedParts(edit).matches(parent.table(), parent.index(), table, child.index()))
            throw refusal.apply(
                    SqlState.INVALID_OBJECT_DEFINITION, "The index definitions do not match.");
        if (parent.index().isConstraint() && !child.index().isConstraint())
            throw refusal.apply(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    SqlErrors.format(
                            "The index \"%s\" belongs to a constraint in table \"%s\" but no constraint exists for index \"%s\".",
                            parentName, parent.table().name(), name.name()));
        edit.requireRightToChange(parent.table());
        edit.put(table.with(child.index().oid(), traits.withParent(parent.index().oid())));
    }
}
