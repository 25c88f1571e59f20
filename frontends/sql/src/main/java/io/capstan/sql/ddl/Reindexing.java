package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.TableBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// REINDEX builds indexes anew from the rows, in new storage, and never reads the old entries.
/// Readers use the old index until the commit; writers of the table wait.
record Reindexing(SchemaEdit edit, Ddl.Reindex statement) {
    void run() {
        QualifiedName name = statement.name();
        switch (statement.kind()) {
            case INDEX -> rebuildIndex(name);
            case TABLE, VIEW, SEQUENCE -> rebuild(edit.requireTable(name), _ -> true);
            case SCHEMA -> {
                int schema = new Schemas(edit).find(name.name(), false).orElseThrow().oid();
                rebuildTables(table -> table.schemaOid() == schema);
            }
            case DATABASE -> {
                if (!name.name().isEmpty() && !name.name().equals(edit.database().name()))
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "can only reindex the currently open database");
                rebuildTables(_ -> true);
            }
        }
        edit.markStorageCurrent();
    }

    /// The entries of a primary key are the rows. Only its copy for foreign keys can be rebuilt.
    private void rebuildIndex(QualifiedName name) {
        if (edit.find(name).isPresent()) throw SchemaEdit.wrongKind(name, Ddl.ObjectKind.INDEX);
        SqlCatalog.TableIndex found =
                edit.context()
                        .names()
                        .findIndex(name)
                        .orElseThrow(() ->
                                edit.inMissingSchema(name)
                                        .orElse(CatalogNamespace.undefinedRelation(name)));
        rebuild(
                found.table(),
                index ->
                        found.index().isPrimary()
                                ? index.kind() == IndexDefinition.Kind.REFERENCED
                                : index.oid() == found.index().oid());
    }

    private void rebuildTables(Predicate<TableDefinition> chosen) {
        for (TableDefinition table : edit.catalog().tables())
            if (chosen.test(table)) rebuild(table, _ -> true);
    }

    private void rebuild(TableDefinition old, Predicate<IndexDefinition> chosen) {
        TableDefinition table = old;
        List<Integer> storageIds = new ArrayList<>();
        for (IndexDefinition index : old.allIndexes()) {
            if (index.isPrimary() || !chosen.test(index)) continue;
            storageIds.add(edit.newStorageId(old, index.parts()));
            table = table.with(index.withStorageId(storageIds.getLast()));
        }
        if (storageIds.isEmpty()) return;
        edit.requireNoDeferredChecks(old, "REINDEX");
        edit.put(table);
        edit.change().excludeWriters(old);
        new TableBuilder(edit.context(), table).rebuildIndexes(storageIds);
        if (statement.verbose())
            edit.notice(Notice.of("table \"" + table.name() + "\" was reindexed"));
    }
}
