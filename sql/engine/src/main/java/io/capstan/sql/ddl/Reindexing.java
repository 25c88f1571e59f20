package io.capstan.sql.ddl;

import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.available.AvailableStorage;
import io.capstan.sql.table.write.ConstraintSweep;
import io.capstan.sql.table.write.DistributedBuild;
import io.capstan.sql.table.write.TableBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// REINDEX builds indexes anew from the rows, in new storage, and never reads the old entries.
/// Readers use the old index until the commit; writers of the table wait.
record Reindexing(SchemaEdit edit, Ddl.Reindex statement) {
    void run() {
        if (statement.kind() == Ddl.ObjectKind.INDEX) rebuildIndex(namedIndex());
        else for (TableDefinition table : namedTables()) rebuild(table, _ -> true);
        edit.markStorageCurrent();
    }

    /// The indexes that CONCURRENTLY rebuilds: not primary keys, whose entries are the rows, and
    /// not the hidden ones.
    List<SqlCatalog.TableIndex> concurrentTargets() {
        if (statement.kind() == Ddl.ObjectKind.INDEX)
            return Stream.of(namedIndex()).filter(found -> !found.index().isPrimary()).toList();
        List<SqlCatalog.TableIndex> targets = new ArrayList<>();
        for (TableDefinition table : namedTables())
            for (IndexDefinition index : table.indexes()) {
                if (table.hasCells()) continue;
                if (!index.isValid()) warnOfInvalid(table, index);
                else if (!index.isPrimary()) targets.add(new SqlCatalog.TableIndex(table, index));
            }
        return targets;
    }

    private void warnOfInvalid(TableDefinition table, IndexDefinition index) {
        edit.notice(
                Notice.warning(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        SqlErrors.format(
                                "cannot reindex invalid index \"%s.%s\" concurrently, skipping",
                                edit.catalog().schema(table.schemaOid()).name(), index.name())));
    }

    private List<TableDefinition> namedTables() {
        QualifiedName name = statement.name();
        return switch (statement.kind()) {
            case INDEX, TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE -> {
                TableDefinition table = edit.requireStored(name);
                yield table.isPartitioned()
                        ? edit.catalog().withDescendants(table).stream()
                                .filter(below -> !below.isPartitioned())
                                .toList()
                        : List.of(table);
            }
            case SCHEMA -> {
                int schema = new Schemas(edit).find(name.name(), false).orElseThrow().oid();
                yield edit.catalog().tables().stream()
                        .filter(table -> table.schemaOid() == schema)
                        .toList();
            }
            case DATABASE -> {
                if (!name.name().isEmpty() && !name.name().equals(edit.database().name()))
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "can only reindex the currently open database");
                TemporaryEdits.require(edit, false);
                yield edit.catalog().tables();
            }
        };
    }

    private SqlCatalog.TableIndex namedIndex() {
        QualifiedName name = statement.name();
        if (edit.find(name).isPresent()) throw SchemaEdit.wrongKind(name, Ddl.ObjectKind.INDEX);
        return edit.context()
                .names()
                .findIndex(name)
                .orElseThrow(() ->
                        edit.inMissingSchema(name)
                                .orElse(CatalogNamespace.undefinedRelation(name)));
    }

    /// The entries of a primary key are the rows. Only its copy for foreign keys can be rebuilt.
    private void rebuildIndex(SqlCatalog.TableIndex found) {
        for (TableDefinition child : edit.catalog().children(found.table().oid()))
            InheritedParts.attachedTo(found.index().oid(), child)
                    .ifPresent(index -> rebuildIndex(new SqlCatalog.TableIndex(child, index)));
        rebuild(
                found.table(),
                index ->
                        found.index().isPrimary()
                                ? index.kind() == IndexDefinition.Kind.REFERENCED
                                : index.oid() == found.index().oid());
    }

    /// No rollback takes back the claims that a sweep has mended.
    private void requireCommittedRoutines(IndexDefinition index) {
        if (!edit.catalog()
                .objects(RoutineDefinition.class)
                .equals(
                        edit.context()
                                .transaction()
                                .schema()
                                .committed()
                                .objects(RoutineDefinition.class)))
            throw SqlErrors.of(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "cannot reindex \"%s\" of an available table in a transaction that has changed a function",
                            index.name())
                    .withHint("Commit first.");
    }

    private void rebuild(TableDefinition old, Predicate<IndexDefinition> chosen) {
        TableDefinition table = old;
        List<Integer> storageIds = new ArrayList<>();
        for (IndexDefinition index : old.allIndexes()) {
            if (index.isPrimary() || !chosen.test(index)) continue;
            if (old.hasCells() && CellConstraints.enforces(index)) {
                edit.requireRightToChange(old);
                if (!index.isSimple()) {
                    requireCommittedRoutines(index);
                    var _ = new ConstraintSweep(edit.context(), edit.database(), old).mendKeys();
                }
                // Its writers rely on the storage at every moment.
                new AvailableStorage(edit.database(), old).fill(List.of(index.storageId()));
                continue;
            }
            storageIds.add(edit.newStorageId(old, index.parts()));
            table = table.with(index.withStorageId(storageIds.getLast()));
        }
        if (storageIds.isEmpty()) return;
        edit.requireNoDeferredChecks(old, "REINDEX");
        if (table.hasCells())
            table =
                    new AvailableTables(edit)
                            .withTyingIndexes(
                                    table, index -> storageIds.contains(index.storageId()));
        edit.put(table);
        if (table.hasCells()) {
            new AvailableTables(edit).fill(table, storageIds);
            return;
        }
        new VectorIndexes(edit).chooseCentres(table, storageIds);
        edit.change().excludeReaders(old);
        edit.change().excludeWriters(old);
        var builder = new TableBuilder(edit.context(), table);
        TableDefinition rebuilt = table;
        Supplier<Long> build =
                () ->
                        DistributedBuild.tryFill(edit.context(), old, rebuilt, storageIds)
                                ? 0
                                : builder.rebuildIndexes(storageIds);
        edit.asOwnerOf(old, () -> edit.context().progress().show("REINDEX", old.oid(), 0, build));
        if (statement.verbose())
            edit.notice(Notice.of("table \"" + table.name() + "\" was reindexed"));
    }
}
