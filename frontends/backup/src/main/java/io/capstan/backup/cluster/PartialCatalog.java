package io.capstan.backup.cluster;

import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A saved catalog without the tables whose rows are gone, as `DROP TABLE ... CASCADE` leaves it.
public final class PartialCatalog {
    private final List<TableDefinition> lostTables = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<Integer> removedOids = new TreeSet<>();
    private SqlCatalog catalog;

    /// `keyspaces` are those whose rows are at hand.
    public PartialCatalog(SqlCatalog saved, Set<String> keyspaces) {
        catalog = saved;
        for (TableDefinition table : saved.tables())
            if (!keyspaces.contains(table.storage().keyspace().name())) lostTables.add(table);
        lostTables.forEach(this::removeTable);
        if (lostTables.isEmpty()) return;
        catalog.tables().forEach(this::removeUnusedIndexes);
        catalog.objects(ObjectComment.class).forEach(this::removeIfOrphan);
    }

    public SqlCatalog catalog() {
        return catalog;
    }

    public List<TableDefinition> lostTables() {
        return lostTables;
    }

    /// One sentence for each object that is left out.
    public List<String> warnings() {
        return warnings;
    }

    private void removeIfOrphan(ObjectComment entry) {
        if (removedOids.contains(entry.objectOid())) catalog = catalog.without(entry.oid());
    }

    private void removeTable(TableDefinition table) {
        String name = name(catalog, table);
        warnings.add(
                "table "
                        + name
                        + " is missing: it had a policy of its own, and its old versions were"
                        + " dropped with it; an earlier backup may have it");
        remove(table);
        removedOids.addAll(table.constraintOids().values());
        table.allIndexes().forEach(index -> removedOids.add(index.oid()));
        for (SqlCatalog.Reference reference : catalog.referencesTo(table.oid())) {
            ForeignKey key = reference.key();
            warnings.add("foreign key " + key.name() + " is missing: it refers to " + name);
            removedOids.add(key.oid());
            catalog = catalog.with(catalog.table(reference.child().oid()).without(key.oid()));
        }
        for (SequenceDefinition sequence : catalog.sequencesOf(table.oid())) {
            if (isDefault(sequence)) catalog = catalog.with(sequence.withOwner(null));
            else remove(sequence);
        }
    }

    private void remove(RelationDefinition relation) {
        catalog = catalog.without(relation.oid());
        removedOids.add(relation.oid());
        for (ViewDefinition view : catalog.views()) {
            if (!view.reads(relation.oid()) || removedOids.contains(view.oid())) continue;
            warnings.add(
                    "view " + name(catalog, view) + " is missing: it reads " + relation.name());
            remove(view);
        }
    }

    private boolean isDefault(SequenceDefinition sequence) {
        return catalog.tables().stream()
                .flatMap(table -> table.columns().stream())
                .anyMatch(column ->
                        column.defaultValue() instanceof ColumnDefault.Value value
                                && value.sequenceOid() == sequence.oid());
    }

    private void removeUnusedIndexes(TableDefinition table) {
        for (IndexDefinition index : table.allIndexes())
            if (!isUsed(table, index))
                catalog = catalog.with(catalog.table(table.oid()).without(index.oid()));
    }

    private boolean isUsed(TableDefinition table, IndexDefinition index) {
        return switch (index.kind()) {
            case PRIMARY_KEY, UNIQUE_CONSTRAINT, UNIQUE, PLAIN -> true;
            case DEFERRABLE_PRIMARY_KEY, DEFERRABLE_UNIQUE, EXCLUSION, DEFERRABLE_EXCLUSION -> true;
            case REFERENCING ->
                    table.foreignKeys().stream()
                            .anyMatch(key -> key.columns().equals(index.columns()));
            case REFERENCED ->
                    catalog.referencesTo(table.oid()).stream()
                            .anyMatch(found ->
                                    found.key().parentIndexOid()
                                            == table.primaryKey().orElseThrow().oid());
        };
    }

    /// A recovery may have lost the shard with the schema, and a restore is how that is mended.
    public static String name(SqlCatalog catalog, RelationDefinition relation) {
        if (catalog.entry(relation.schemaOid()).isEmpty()) return relation.name();
        return catalog.schema(relation.schemaOid()).name() + "." + relation.name();
    }
}
