package io.capstan.backup.cluster;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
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
        for (SchemaObject object : catalog.objects())
            if (removedOids.contains(object.parentOid())) remove(object, object.name());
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
                        + " is missing: its rows of that time are gone; an earlier backup may have it");
        remove(table, name);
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
            else remove(sequence, sequence.name());
        }
    }

    private void remove(CatalogEntry entry, String name) {
        if (!removedOids.add(entry.oid())) return;
        List<Integer> oids = new ArrayList<>(List.of(entry.oid()));
        if (entry instanceof SchemaObject object) oids.addAll(object.partOids());
        removedOids.addAll(oids);
        for (int oid : oids)
            for (CatalogEntry user : catalog.usersOf(CatalogEntry.class, oid))
                if (!removedOids.contains(user.oid())) detach(user, oid, name);
        catalog = catalog.without(entry.oid());
    }

    /// `user` may depend on the removed object with this oid and name.
    private void detach(CatalogEntry user, int oid, String name) {
        switch (user) {
            case ViewDefinition view when uses(view, oid) -> {
                warnings.add("view " + name(catalog, view) + " is missing: it reads " + name);
                remove(view, view.name());
            }
            case SchemaObject part when removedOids.contains(part.parentOid()) ->
                    remove(part, part.name());
            case SchemaObject object
                    when object.dependencies().stream().anyMatch(used -> used.oid() == oid) ->
                    removeDependent(object, name);
            case TableDefinition table when uses(table, oid) ->
                    warnings.add(
                            "table " + name(catalog, table) + " needs a repair: it uses " + name);
            default -> {}
        }
    }

    private boolean uses(RelationDefinition relation, int oid) {
        return catalog.usersOfRowType(oid).contains(relation)
                || catalog.storedQuery(relation.oid()).filter(query -> query.reads(oid)).isPresent()
                || StoredText.in(relation, catalog).stream()
                        .anyMatch(text -> text.bindings().objects().contains(oid));
    }

    /// Without a restrictive policy, its table would show more rows than before.
    private void removeDependent(SchemaObject object, String used) {
        if (object instanceof RowPolicy policy && !policy.isPermissive()) {
            warnings.add("policy " + policy.name() + " now admits no row: it used " + used);
            catalog =
                    catalog.with(
                            policy.withExpressions(
                                    policy.using() == null ? null : "false",
                                    policy.check() == null ? null : "false",
                                    List.of()));
            for (ObjectComment entry : catalog.childrenOf(ObjectComment.class, policy.oid()))
                if (ObjectProperty.BINDINGS.isIn(entry)
                        || ObjectProperty.INPUT_BINDINGS.isIn(entry))
                    catalog = catalog.without(entry.oid());
            return;
        }
        warnings.add(object.kind().noun() + " " + object.name() + " is missing: it uses " + used);
        remove(object, object.name());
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
