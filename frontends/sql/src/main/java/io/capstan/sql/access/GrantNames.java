package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.TableContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The names under which grants know the objects of one database.
record GrantNames(String database, CatalogNamespace names) {
    static GrantNames of(TableContext context) {
        return new GrantNames(context.transaction().database().name(), context.names());
    }

    /// All tables of a database, or of a database's schema.
    static String allIn(String... path) {
        return Grant.sqlName(path) + "/*";
    }

    String ofSchema(String schema) {
        return allIn(database, schema);
    }

    /// A column's sequence counts as its table.
    String ofRelation(RelationDefinition relation) {
        if (relation instanceof SequenceDefinition sequence
                && sequence.owner() != null
                && names.catalog().entry(sequence.owner().tableOid()).orElse(null)
                        instanceof TableDefinition table) return ofRelation(table);
        if (relation instanceof TableDefinition table && table.storage().isKeyValueTable())
            return table.name();
        return Grant.sqlName(
                database, names.catalog().schema(relation.schemaOid()).name(), relation.name());
    }

    String ofRelation(Relation relation) {
        if (relation instanceof StoredTable table) return ofRelation(table.definition());
        return names.catalog().entry(relation.oid()).flatMap(this::ofEntry).orElseThrow();
    }

    /// Empty for a comment, which has no name of its own.
    Optional<String> ofEntry(CatalogEntry entry) {
        return switch (entry) {
            case SchemaDefinition schema -> Optional.of(ofSchema(schema.name()));
            case RelationDefinition relation -> Optional.of(ofRelation(relation));
            case SchemaObject object when object.schemaOid() != 0 ->
                    names.catalog().entry(object.schemaOid()).flatMap(this::ofEntry);
            case SchemaObject object when object.concernsWriters() ->
                    names.catalog().entry(object.parentOid()).flatMap(this::ofEntry);
            case ObjectComment _, SchemaObject _ -> Optional.empty();
        };
    }

    String ofNew(QualifiedName name) {
        String schema =
                name.schema() != null
                        ? name.schema()
                        : names.existingSearchPath().stream().findFirst().orElse("public");
        return Grant.sqlName(database, schema, name.name());
    }

    /// All that a statement can mean by the name: a relation, an index's table, or nothing yet.
    List<String> ofExisting(QualifiedName name) {
        List<String> found =
                Stream.concat(
                                names.find(name).stream(),
                                names.findIndex(name).map(SqlCatalog.TableIndex::table).stream())
                        .map(this::ofRelation)
                        .toList();
        return found.isEmpty() ? List.of(ofNew(name)) : found;
    }
}
